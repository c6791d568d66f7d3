package fileedit

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/live/trusted"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/putback"
	"github.com/ktriage/ktriage/internal/model/restore"
	"github.com/ktriage/ktriage/internal/model/staticetcd/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// maxManifestSize is the kubelet's limit.
const maxManifestSize = 10 << 20

func putsBack(f *edit.File) bool {
	return f.Kind == edit.Manifest && slices.ContainsFunc(f.Changes, func(c edit.Change) bool { return c.Op == edit.PutBack })
}

// planPutBack plans to write a copy in place of a manifest that is missing or cannot be parsed. The copy stays where it is.
func (e *Edit) planPutBack(ctx context.Context, f *edit.File) error {
	if len(f.Changes) > 1 {
		return errors.New("a manifest cannot be put back and changed in one edit")
	}
	n := e.node
	e.Entry.Kind, e.Pod, e.Copy, e.Main = journal.Revert, f.Name, f.Changes[0].Name, path.Join(n.manifests, path.Base(f.Name)+".yaml")
	if broken, found := n.found.Manifest(host.Role(f.Name)); found && broken.Broken == "" {
		return fmt.Errorf("%s defines %s already: %w", broken.Path, f.Name, txn.ErrNoChange)
	} else if found {
		e.Main = broken.Path
	}
	text, found, err := n.readCopy(host.Role(f.Name), e.Copy)
	if err != nil {
		return err
	}
	before, err := n.read(e.Main)
	if err != nil {
		return err
	}
	if other, _ := content.ParsePod(before); other != nil && other.Name != f.Name {
		return fmt.Errorf("%s defines the pod %s, and would be overwritten", e.Main, other.Name)
	}
	e.Running, e.notes = e.Main, []string{"leaves " + e.Copy + " where it is"}
	r := replacement{file: e.Main, fileType: host.ManifestFile, before: before, after: text}
	request := restore.Request{Role: found.Role, Saved: found.Modified, LaterChange: putback.LaterChange(n.found, found)}
	if err := e.narrow(ctx, &r, request); err != nil {
		return usererr.Hint(fmt.Errorf("%s must not replace %s: %w", e.Copy, e.Main, err), "correct "+e.Main+" by hand")
	}
	// Both have been parsed before. Only the copy's data directory is known to be the current one.
	copied, _ := content.ParsePod(text)
	pod, _ := content.ParsePod(r.after)
	if err := checkMember(copied, pod); err != nil {
		return err
	}
	return e.add(e.Main, before, r.after)
}

// readCopy returns the content of a copy that the node's own search finds, unless it is unsafe to run.
func (n *Node) readCopy(r host.Role, file string) (text []byte, found host.ManifestCopy, err error) {
	copies := n.found.CopiesOf(r)
	i := slices.IndexFunc(copies, func(c host.ManifestCopy) bool { return c.Path == file })
	if i < 0 {
		return nil, found, usererr.Hint(fmt.Errorf("%s is not among this node's copies of the %s manifest", file, r), "run ktriage doctor again")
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
		return nil, found, usererr.Hint(fmt.Errorf("%s must not be put back: %s", file, obstacle), "correct the copy, and run ktriage doctor again")
	}
	return text, found, nil
}

// otherDataVersion describes a difference between the minor versions of an etcd pod and of its data, or returns "".
func (n *Node) otherDataVersion(pod *content.Pod) string {
	database := pod.OnNode(path.Join(setting(pod, "data-dir"), "member/snap/db"))
	stored, _ := boltfile.ClusterVersion(n.resolve(database)) // etcd reports a damaged database itself
	image := pod.Container().Image
	if minor := kube.ImageMinor(image); stored != "" && minor != 0 && !strings.HasPrefix(stored, fmt.Sprintf("3.%d.", minor)) {
		return fmt.Sprintf("its image has version %s, and the data is of a cluster with version %s", kube.ImageTag(image), stored)
	}
	return ""
}

// cannotStartPods says what was down before the edit that a static pod needs in order to start, or returns "".
func (e *Edit) cannotStartPods() string {
	for _, needed := range []string{runtime, kubelet} {
		if problem := e.before[needed].problem; problem != "" {
			return needed + ": " + problem
		}
	}
	return ""
}

// mayWaitForKubelet reports whether the edit is made even though its pod cannot start yet. A manifest that is put back replaces
// nothing that works. The API server's manifest is an exception, because checkStoreBeforeStart needs a working runtime.
func (e *Edit) mayWaitForKubelet() bool {
	return e.Copy != "" && (e.before[runtime].ok() || e.before.role(e.Pod) != host.APIServer)
}
