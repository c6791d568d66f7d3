package fileedit

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/putback"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// maxManifestSize is the kubelet's limit.
const maxManifestSize = 10 << 20

// planPutBack plans to write a copy in place of a manifest that is missing or cannot be parsed. The copy stays where it
// is.
func (m *manifestEdit) planPutBack(ctx context.Context, f *edit.File) error {
	if len(f.Changes) > 1 {
		return errors.New("a manifest cannot be put back and changed in one edit")
	}
	n := m.node
	m.Entry.Kind = journal.Revert
	m.source = f.Changes[0].Name
	m.setMainFile(path.Join(n.manifests, path.Base(f.Name)+".yaml"))
	if broken, found := n.found.Manifest(host.Role(f.Name)); found && broken.Broken == "" {
		return fmt.Errorf("%s defines %s already: %w", broken.Path, f.Name, txn.ErrNoChange)
	} else if found {
		m.setMainFile(broken.Path)
	}
	text, found, err := n.readCopy(host.Role(f.Name), m.source)
	if err != nil {
		return err
	}
	before, err := n.read(m.mainFile)
	if err != nil {
		return err
	}
	if other, _ := content.ParsePod(before); other != nil && other.Name != f.Name {
		return fmt.Errorf("%s defines the pod %s, and would be overwritten", m.mainFile, other.Name)
	}
	m.notes = []string{"leaves " + m.source + " where it is"}
	r := replacement{file: m.mainFile, fileType: host.ManifestFile, before: before, after: text}
	request := restore.Request{
		Role:        found.Role,
		Saved:       found.Modified,
		LaterChange: putback.LaterChange(n.found, found),
	}
	m.findMirror(ctx, &r)
	if err := m.narrow(&r, request); err != nil {
		return usererr.Hint(fmt.Errorf("%s must not replace %s: %w", m.source, m.mainFile, err),
			"correct "+m.mainFile+" by hand")
	}
	// Both have been parsed before. Only the copy's data directory is known to be the current one.
	copied, _ := content.ParsePod(text)
	pod, _ := content.ParsePod(r.after)
	if err := checkMember(copied, pod); err != nil {
		return err
	}
	return m.add(m.mainFile, before, r.after)
}

// readCopy returns the content of a copy that the node's own search finds, unless it is unsafe to run.
func (n *Node) readCopy(r host.Role, file string) (text []byte, found host.ManifestCopy, err error) {
	copies := n.found.CopiesOf(r)
	i := slices.IndexFunc(copies, func(c host.ManifestCopy) bool { return c.Path == file })
	if i < 0 {
		return nil, found, usererr.Hint(fmt.Errorf("%s is not among this node's copies of the %s manifest", file, r),
			"run ktriage doctor again")
	}
	found = copies[i]
	text, modified, err := trusted.Read(n.resolve(file), n.resolve(unfinished.ConfigDir), maxManifestSize)
	if err != nil {
		return nil, found, err
	}
	if !modified.Equal(found.Modified) {
		return nil, found, fmt.Errorf("%s: %w", file, txn.ErrChanged)
	}
	pod, err := content.ParsePod(text)
	if err != nil {
		return nil, found, fmt.Errorf("%s: %w", file, err)
	}
	obstacle := putback.Obstacle(n.found, found)
	if obstacle == "" && r == host.Etcd {
		obstacle = n.otherDataVersion(pod)
	}
	if obstacle != "" {
		return nil, found, usererr.Hint(fmt.Errorf("%s must not be put back: %s", file, obstacle),
			"correct the copy, and run ktriage doctor again")
	}
	return text, found, nil
}

// otherDataVersion describes a difference between the minor versions of an etcd pod and of its data, or returns "".
func (n *Node) otherDataVersion(pod *content.Pod) string {
	database := pod.OnNode(path.Join(setting(pod, "data-dir"), "member/snap/db"))
	stored, _ := boltfile.ClusterVersion(n.resolve(database)) // etcd reports a damaged database itself
	image := pod.Container().Image
	minor := kube.ImageMinor(image)
	if stored != "" && minor != 0 && !strings.HasPrefix(stored, fmt.Sprintf("3.%d.", minor)) {
		return fmt.Sprintf("its image has version %s, and the data is of a cluster with version %s",
			kube.ImageTag(image), stored)
	}
	return ""
}
