package fileedit

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// planUseData plans to start the only etcd member on a directory of the node. It is the one edit that changes etcd's
// data, and is allowed only if the present data directory is inside the container, and so is empty at each start.
func (m *manifestEdit) planUseData(ctx context.Context, f *edit.File) error {
	n := m.node
	if len(f.Changes) > 1 {
		return fmt.Errorf("--%s cannot be combined with other changes", edit.UseData)
	}
	files, err := n.manifestsOf(f.Name)
	if err != nil {
		return err
	}
	if len(files) > 1 {
		return usererr.Hint(fmt.Errorf("%s and %s define the same pod", files[0].path, files[1].path),
			"remove one of them first, with --remove-copy")
	}
	present := files[0]
	dir := path.Clean(f.Changes[0].Name)
	volume, err := n.checkLacksData(ctx, present)
	if err != nil {
		return fmt.Errorf("%s: %w", present.path, err)
	}
	if err := n.checkDataDirectory(dir, path.Clean(volume.Host)); err != nil {
		return err
	}
	text, err := content.Apply(edit.Manifest, present.content, mountData(present.pod, volume, dir), n.stat)
	if err != nil {
		return fmt.Errorf("%s: %w", present.path, err)
	}
	pod, err := content.ParsePod(text)
	if err != nil {
		return fmt.Errorf("%s: %w", present.path, err)
	}
	if difference := n.otherDataVersion(pod); difference != "" {
		return fmt.Errorf("%s must not start on %s: %s", f.Name, dir, difference)
	}
	m.setMainFile(present.path)
	m.usesData = true
	m.notes = append(n.compareData(ctx, dir, volume.Host, setting(present.pod, "data-dir")),
		"then restarts the API server, the controller manager and the scheduler, which have cached the empty database",
		"WARNING: what etcd has written inside its container is deleted with that container")
	return m.add(present.path, present.content, text)
}

// mountData returns the changes that put etcd's data directory on a volume, and that volume on a directory of the node.
func mountData(pod *content.Pod, volume host.Mount, dir string) []edit.Change {
	changes := []edit.Change{
		{Op: edit.SetFlag, Name: "data-dir", Value: volume.Inside},
		{Op: edit.Remount, Name: volume.Inside, Value: dir},
	}
	for _, m := range pod.Container().VolumeMounts {
		// With kubeadm's DirectoryOrCreate, etcd would start empty whenever the directory's disk is not mounted.
		if m.MountPath == volume.Inside && dir != path.Clean(volume.Host) {
			field := fmt.Sprintf("spec.volumes[name=%q].hostPath.type", m.Name)
			changes = append(changes, edit.Change{Op: edit.Set, Name: field, Value: "Directory"})
		}
	}
	return changes
}

// checkDataDirectory refuses a directory that etcd cannot use for good. own is the one on the member's volume.
func (n *Node) checkDataDirectory(dir, own string) error {
	if !path.IsAbs(dir) || !n.holdsMember(dir) {
		return usererr.Hint(fmt.Errorf("%s is not the data directory of an etcd member", dir),
			"it needs member/snap/db, and a file in member/wal")
	}
	if staticetcd.IsTemporary(dir) {
		return usererr.Hint(fmt.Errorf("%s is a temporary directory, which a reboot may empty", dir),
			"move it first, for example to /var/lib/etcd-restored")
	}
	members, err := boltfile.CountMembers(n.resolve(databaseIn(dir))) // etcd reports a damaged database itself
	if errors.Is(err, boltfile.ErrLocked) {
		return fmt.Errorf("another etcd is running on %s", dir)
	}
	if dir == own {
		return nil
	}
	// The running etcd has founded a new cluster, and a restore rewrites the list of members. Only the member's own
	// data has the real one.
	earlier, err := boltfile.CountMembers(n.resolve(databaseIn(own)))
	const hint = "to restore a snapshot, use ktriage etcd restore-runbook"
	switch members = max(members, earlier); {
	case members > 1:
		refusal := fmt.Errorf("the data is of a cluster with %d members, which must not have different data", members)
		return usererr.Hint(refusal, hint)
	case err != nil && !n.isOwnEndpoint():
		refusal := fmt.Errorf("etcd may have other members: %s has no readable database, "+
			"and admin.conf names another address than this node's", own)
		return usererr.Hint(refusal, hint)
	}
	return nil
}

func (n *Node) isOwnEndpoint() bool {
	admin, err := n.identity(exercise.Admin)
	if err != nil {
		return false
	}
	return staticetcd.IsOwnEndpoint(n.found, host.Files{Endpoint: strings.TrimPrefix(admin.Host, "https://")})
}

// compareData warns of each other data directory that has later writes. File times cannot tell, because a restore sets
// them.
func (n *Node) compareData(ctx context.Context, dir string, others ...string) (warnings []string) {
	lastWrite := func(dir string) int64 {
		db, _ := boltfile.Identify(ctx, n.resolve(databaseIn(dir))) // it is 0 if that cannot be read
		return db.LastWrite()
	}
	for _, other := range slices.Compact(others) {
		if path.Clean(other) == dir || !n.holdsMember(other) {
			continue
		}
		own := lastWrite(dir)
		if theirs := lastWrite(other); theirs > own {
			warnings = append(warnings,
				fmt.Sprintf("WARNING: %s ends at revision %d, and %s at %d; the kubelets delete the pods that %s lacks",
					dir, own, other, theirs, dir))
		}
	}
	return warnings
}

func databaseIn(dir string) string { return path.Join(dir, "member/snap/db") }

// checkLacksData returns the volume that was meant for the data of a sole member whose data directory is on no volume.
func (n *Node) checkLacksData(ctx context.Context, m manifest) (host.Mount, error) {
	if m.pod == nil || m.pod.Role() != host.Etcd {
		return host.Mount{}, errors.New("it is not a valid manifest of etcd")
	}
	parsed := host.ParseManifest(m.path, m.content)
	isOnNoVolume := keepsDataInContainer(m.pod) && parsed.Unmounted(setting(m.pod, "data-dir"))
	if !isOnNoVolume || setting(m.pod, "wal-dir") != "" {
		return host.Mount{}, usererr.Hint(errors.New("etcd may have data on a volume already"),
			"to restore a snapshot, use ktriage etcd restore-runbook")
	}
	members, _ := n.members(ctx, m.pod) // etcd may be down
	if len(members) > 1 || len(staticetcd.ParseInitialCluster(setting(m.pod, "initial-cluster"))) > 1 {
		return host.Mount{}, usererr.Hint(errors.New("etcd has other members"),
			"to rebuild this one, use ktriage fix etcd-member-replace")
	}
	volume, found := staticetcd.UnusedVolume(parsed)
	if !found {
		return host.Mount{}, usererr.Hint(errors.New("it has no single hostPath volume for the data"),
			"add the volume by hand")
	}
	return volume, nil
}

// holdsMember reports whether a directory has a database and a WAL.
func (n *Node) holdsMember(dir string) bool {
	database, err := os.Stat(n.resolve(databaseIn(dir)))
	files, _ := os.ReadDir(n.resolve(path.Join(dir, "member/wal"))) // without it, there is no WAL
	return err == nil && database.Size() > 0 && slices.ContainsFunc(files, isWAL)
}

// keepsDataInContainer reports whether a pod is an etcd whose data ends with it. pod may be nil.
func keepsDataInContainer(pod *content.Pod) bool {
	if pod == nil || pod.Role() != host.Etcd {
		return false
	}
	return setting(pod, "config-file") == "" && pod.OnNode(setting(pod, "data-dir")) == ""
}

// verifyDataIsBack fails only for etcd. Its clients have cached the empty database, so it then restarts them.
func (m *manifestEdit) verifyDataIsBack(ctx context.Context, want expectation) error {
	want.excused = without(m.before.names(), []string{m.podName})
	steady, err := m.awaitHealthy(ctx, txn.Forward, want, errNotObserved)
	if err != nil {
		return fmt.Errorf("%w\nonce etcd is healthy, restart the API server, "+
			"the controller manager and the scheduler, which have cached the empty database", err)
	}
	m.hastened = nil // each client may need another early start after its restart
	restarted, reasons := m.restartClients(ctx, steady.view)
	reasons = append(reasons, m.awaitClients(ctx, restarted)...)
	if len(reasons) > 0 {
		return notVerified(reasons...)
	}
	return notVerified("etcd and its clients are healthy; check that the cluster has the objects that you expect")
}

// restartClients returns the processes that it has stopped by the names of their pods, and why it has left any other
// running.
func (m *manifestEdit) restartClients(ctx context.Context, v view) (stopped map[string]string, reasons []string) {
	stopped = map[string]string{}
	for _, role := range []host.Role{host.APIServer, host.Controllers, host.Scheduler} {
		name := string(role)
		if v[name].pod == nil {
			continue
		}
		err := m.checkInputs(v[name].pod, v[name].pod, txn.Forward)
		if err == nil {
			err = m.node.restart(ctx, name, v[name])
		}
		if err != nil {
			reasons = append(reasons,
				fmt.Sprintf("%s has cached the empty database, and was not restarted: %v", name, err))
			continue
		}
		stopped[name] = v[name].process
	}
	return stopped, reasons
}

// awaitClients waits until a healthy process has replaced each stopped one. It describes those that remain when the
// context ends.
func (m *manifestEdit) awaitClients(ctx context.Context, stopped map[string]string) (reasons []string) {
	down := slices.Sorted(maps.Keys(stopped))
	_ = m.node.pollUntil(ctx, func(ctx context.Context) (bool, error) { // the reasons say more than the error
		v := m.observe(ctx, txn.Forward)
		isReplaced := func(name string) bool { return v[name].ok() && v[name].process != stopped[name] }
		down = slices.DeleteFunc(down, isReplaced)
		m.hastenInOrder(ctx, v, down)
		return len(down) == 0, nil
	})
	for _, name := range down {
		reasons = append(reasons, "etcd is healthy, but "+name+" is not yet; run ktriage doctor")
	}
	return reasons
}
