package machine

import (
	"bytes"
	"cmp"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// mayHoldManifests leaves out the manifests that kubeadm has prepared for an upgrade, which may never have run.
func mayHoldManifests(dir string) bool {
	return !strings.Contains(dir, "kubeadm-upgraded-") && !strings.Contains(dir, "dryrun") && !strings.HasPrefix(dir, ".")
}

// manifestHints are the parts of a file's name that suggest a manifest.
var manifestHints = []string{"yaml", "yml", "etcd", "apiserver", "controller", "scheduler"}

// findManifestCopies searches a kubeadm node for the manifests that it lacks or cannot parse. Of equal files it keeps the newest.
func (s *Source) findManifestCopies(n *host.Node) {
	lost := s.lostRoles(*n)
	if n.CopiesSearched = len(lost) > 0; !n.CopiesSearched {
		return
	}
	n.LostManifests = s.searchTraces(*n).ofManifests(lost)
	folder := path.Clean(n.Folder)
	places := append(lostFilePlaces(mayHoldManifests), copyPlace{folder, 1, mayHoldManifests})
	files := s.searchCopies().find(places, func(dir, name string) bool {
		isNear := dir == folder || dir == path.Dir(folder)
		return isNear || slices.ContainsFunc(manifestHints, func(hint string) bool { return strings.Contains(name, hint) })
	})
	var copies []host.ManifestCopy
	contents := map[string]string{}
	for _, file := range files {
		b, modified, err := trusted.Read(s.at(file), s.at(unfinished.ConfigDir), maxCopySize)
		if err != nil || !bytes.Contains(b, []byte("Pod")) {
			continue
		}
		if m := parseManifest(file, b); m.Broken == "" && m.Pod == string(m.Role) && slices.Contains(lost, m.Role) {
			content, _ := yaml.YAMLToJSON(b) // it has just been parsed
			m.Modified, contents[file] = modified.UTC(), string(content)
			copies = append(copies, host.ManifestCopy{Manifest: m, Saved: s.savedBefore(file, manifestPath(*n, m.Role))})
		}
	}
	slices.SortStableFunc(copies, func(a, b host.ManifestCopy) int { return b.Modified.Compare(a.Modified) })
	for _, c := range copies {
		equal := slices.IndexFunc(n.Copies, func(kept host.ManifestCopy) bool { return contents[kept.Path] == contents[c.Path] })
		if equal < 0 {
			c.Variant = len(n.Copies) + 1
			n.Copies = append(n.Copies, c)
		} else if c.Saved.After(n.Copies[equal].Saved) {
			n.Copies[equal].Saved = c.Saved
		}
	}
	if !expectsEtcdCopy(*n) {
		n.Copies = slices.DeleteFunc(n.Copies, func(c host.ManifestCopy) bool { return c.Role == host.Etcd })
	}
	s.describeCopyData(n)
}

// lostRoles returns the components that have neither a valid manifest nor a systemd unit.
func (s *Source) lostRoles(n host.Node) []host.Role {
	isUnread := slices.ContainsFunc(n.Missed, func(m host.Missed) bool {
		return strings.HasPrefix(m.What, "manifest") && m.Reason != collectors.Absent
	})
	_, notControlPlane := os.Stat(s.at(unfinished.ConfigDir + "/scheduler.conf")) // kubeadm reset removes it
	if isUnread || notControlPlane != nil || n.Service != nil || n.Recovery.Kind != unfinished.None {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(host.Components), func(r host.Role) bool {
		x := program.Of(n, r)
		if x.Supervisor == host.AsStaticPod {
			return x.Manifest.Broken == ""
		}
		isExternal := r == host.Etcd && n.HasAPIServer() && !n.ExpectsEtcdPod()
		return x.HasOwnUnit() || isExternal
	})
}

// expectsEtcdCopy reports whether the API server uses an etcd pod on this node. If its manifest is lost too, its newest copy decides.
func expectsEtcdCopy(n host.Node) bool {
	if servers := n.CopiesOf(host.APIServer); len(servers) > 0 {
		n.Manifests = []host.Manifest{servers[0].Manifest}
	}
	return !n.HasAPIServer() || n.ExpectsEtcdPod()
}

// describeCopyData compares the WAL of each copy of etcd's manifest with the others of the node. After a restore into a new
// directory, an earlier copy still names the old one.
func (s *Source) describeCopyData(n *host.Node) {
	others := slices.Concat(s.glob("/*/member/wal"), s.glob("/var/lib/etcd*/*/member/wal"))
	for _, dir := range []string{"/var/lib", "/var", "/data*", "/data*/*", "/mnt", "/mnt/*", "/srv", "/opt", "/root"} {
		others = append(others, s.glob(dir+"/*/member/wal")...)
	}
	for _, c := range n.CopiesOf(host.Etcd) {
		if wal := walOf(c.Manifest); wal != "" {
			others = slices.Concat(others, []string{wal}, s.glob(path.Join(wal, "../../../*/member/wal")))
		}
	}
	for _, m := range n.Manifests {
		others = slices.DeleteFunc(others, func(dir string) bool { return dir == walOf(m) })
	}
	for i, c := range n.Copies {
		if c.Role != host.Etcd {
			continue
		}
		data := &host.CopyData{WAL: walOf(c.Manifest)}
		if data.WAL != "" {
			data.Written = s.lastWALWrite(data.WAL)
		}
		if newer := slices.IndexFunc(others, func(dir string) bool { return s.lastWALWrite(dir).After(data.Written) }); newer >= 0 {
			data.Newer = others[newer]
		}
		n.Copies[i].Data = data
	}
}

// walOf returns the WAL directory of an etcd pod on the node, or "" if it is on no hostPath volume.
func walOf(m host.Manifest) string {
	flags := cmdline.Values(slices.Concat(m.EtcdVariables, m.Args))
	dir := cmp.Or(flags["wal-dir"], path.Join(flags["data-dir"], "member/wal"))
	if !path.IsAbs(dir) || m.Unmounted(dir) || m.OnOtherVolume(dir) {
		return ""
	}
	return m.OnHost(dir)
}

func (s *Source) lastWALWrite(dir string) (last time.Time) {
	entries, _ := os.ReadDir(s.at(dir)) // without it, there is no WAL
	for _, e := range entries {
		if info, err := e.Info(); err == nil && path.Ext(e.Name()) == ".wal" && info.ModTime().After(last) {
			last = info.ModTime().UTC()
		}
	}
	return last
}
