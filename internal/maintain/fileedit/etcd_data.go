package fileedit

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/staticetcd"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func usesData(f *edit.File) bool {
	return f.Kind == edit.Manifest && slices.ContainsFunc(f.Changes, func(c edit.Change) bool { return c.Op == edit.UseData })
}

// planUseData plans to start the only etcd member on a directory of the node. It is the one edit that changes etcd's data,
// and is allowed only if the present data directory is inside the container, and so is empty at each start.
func (e *Edit) planUseData(ctx context.Context, f *edit.File) error {
	n := e.node
	if len(f.Changes) > 1 {
		return fmt.Errorf("--%s cannot be combined with other changes", edit.UseData)
	}
	files, err := n.manifestsOf(f.Name)
	if err != nil {
		return err
	}
	if len(files) > 1 {
		return usererr.Hint(fmt.Errorf("%s and %s define the same pod", files[0].path, files[1].path), "remove one of them first, with --remove-copy")
	}
	present, dir := files[0], path.Clean(f.Changes[0].Name)
	volume, err := n.checkLacksData(ctx, present)
	if err != nil {
		return fmt.Errorf("%s: %w", present.path, err)
	}
	if !path.IsAbs(dir) || !n.holdsMember(dir) {
		return usererr.Hint(fmt.Errorf("%s is not the data directory of an etcd member", dir), "it needs member/snap/db, and a file in member/wal")
	}
	changes := []edit.Change{{Op: edit.SetFlag, Name: "data-dir", Value: volume.Inside}, {Op: edit.Remount, Name: volume.Inside, Value: dir}}
	text, err := content.Apply(edit.Manifest, present.content, changes, n.stat)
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
	e.Pod, e.Main, e.Running = f.Name, present.path, present.path
	e.notes = []string{"WARNING: what etcd has written inside its container is deleted with that container"}
	return e.add(present.path, present.content, text)
}

// checkLacksData returns the volume that was meant for the data of a sole member whose data directory is on no volume.
func (n *Node) checkLacksData(ctx context.Context, m manifest) (host.Mount, error) {
	if m.pod == nil || m.pod.Role() != host.Etcd {
		return host.Mount{}, errors.New("it is not a valid manifest of etcd")
	}
	parsed := host.ParseManifest(m.path, m.content)
	if !keepsDataInContainer(m.pod) || !parsed.Unmounted(setting(m.pod, "data-dir")) || setting(m.pod, "wal-dir") != "" {
		return host.Mount{}, usererr.Hint(errors.New("etcd may have data on a volume already"), "to restore a snapshot, use ktriage etcd restore-runbook")
	}
	members, _ := n.members(ctx, m.pod) // etcd may be down
	if len(members) > 1 || len(staticetcd.ParseInitialCluster(setting(m.pod, "initial-cluster"))) > 1 {
		return host.Mount{}, usererr.Hint(errors.New("etcd has other members"), "to rebuild this one, use ktriage fix etcd-member-replace")
	}
	volume, found := staticetcd.UnusedVolume(parsed)
	if !found {
		return host.Mount{}, usererr.Hint(errors.New("it has no single hostPath volume for the data"), "add the volume by hand")
	}
	return volume, nil
}

// holdsMember reports whether a directory has a database and a WAL.
func (n *Node) holdsMember(dir string) bool {
	database, err := os.Stat(n.resolve(path.Join(dir, "member/snap/db")))
	files, _ := os.ReadDir(n.resolve(path.Join(dir, "member/wal"))) // without it, there is no WAL
	return err == nil && database.Size() > 0 && slices.ContainsFunc(files, isWAL)
}

// keepsDataInContainer reports whether a pod is an etcd whose data ends with it. pod may be nil.
func keepsDataInContainer(pod *content.Pod) bool {
	return pod != nil && pod.Role() == host.Etcd && setting(pod, "config-file") == "" && pod.OnNode(setting(pod, "data-dir")) == ""
}

// bringsDataBack reports whether the edit moves etcd from a directory in its container to one of the node.
func (e *Edit) bringsDataBack() bool {
	return e.Kind == edit.Manifest && keepsDataInContainer(e.pod(txn.Back)) && e.pod(txn.Forward) != nil && !keepsDataInContainer(e.pod(txn.Forward))
}

// verifyDataIsBack waits only for etcd. Its clients have cached the empty database, and their failures are no reason to return to that.
func (e *Edit) verifyDataIsBack(ctx context.Context) error {
	alone := *e
	alone.Healthy = nil
	if _, _, err := alone.awaitHealthy(ctx, txn.Forward, errors.New("nothing could be observed")); err != nil {
		return err
	}
	return notVerified("etcd is healthy; restart the API server, the controller manager and the scheduler, which have cached the empty database")
}
