package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A review is what the guards of a kind say about a write.
type review struct {
	notes          []string // what restarts
	restartRefusal error    // why that must not restart now
	warnings       []string
	otherRefusal   error
}

// reviewRestarts reviews an edit that restarts programs, and leaves their manifests as they are.
func (e *Edit) reviewRestarts(ctx context.Context, d txn.Direction) (r review) {
	if err := e.checkCanRestart(d); err != nil {
		return review{restartRefusal: err}
	}
	r.notes = e.restartNotes(e.kind.restarts(e.before))
	for _, name := range e.before.names() {
		isRestarted := slices.Contains(e.kind.restarts(e.before), name) || (e.restartsKubelet() && e.restartsPods())
		if in := e.before[name]; isRestarted && in.pod != nil {
			notes, err := e.checkPodRestart(ctx, in, in.pod, d)
			r.notes = append(r.notes, notes...)
			r.restartRefusal = errors.Join(r.restartRefusal, err)
		}
	}
	return r
}

// checkCanRestart refuses a write whose readers ktriage could not restart.
func (e *Edit) checkCanRestart(d txn.Direction) error {
	restarts := e.kind.restarts(e.before)
	needsSystemd := e.restartsKubelet() || e.restartsRuntime()
	switch {
	case needsSystemd && e.node.systemctl == nil:
		return usererr.Hint(errors.New(restarts[0]+" cannot be restarted under --host-root"),
			"run it on the node itself, or with --ssh=HOST")
	case needsSystemd, len(restarts) == 0, d == txn.Back:
		return nil
	}
	if down := e.cannotStartPods(); down != "" {
		return usererr.Hint(errors.New("the edit could not take effect: "+down),
			"repair that first; ktriage doctor on this node shows how")
	}
	return nil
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

// restartNotes has one line for a step of a plan, which can then say it once for all nodes.
func (e *Edit) restartNotes(names []string) (notes []string) {
	if e.node.Brief && len(names) > 1 {
		return []string{"restarts " + phrase.And(names)}
	}
	for _, name := range names {
		notes = append(notes, e.restartNote(name))
	}
	return notes
}

func (e *Edit) restartNote(name string) string {
	if e.before[name].ok() {
		return "restarts " + name + ", which is healthy"
	}
	return "restarts " + name + ", which is not healthy"
}

// checkPodRestart says what the restart of a static pod means for the cluster, and refuses one that is unsafe.
// next is the pod's definition after the write.
func (e *Edit) checkPodRestart(ctx context.Context, in part, next *content.Pod, d txn.Direction) ([]string, error) {
	var err error
	if in.running {
		err = e.checkInputs(in.pod, next, d)
	}
	switch {
	case in.pod.Role() == host.Etcd && in.running:
		note, refusal := e.node.checkQuorum(ctx, in, e.allowSmall, d)
		return []string{note}, errors.Join(err, refusal)
	case in.pod.Role() == host.APIServer && in.ok() && !e.node.otherAPIServer(ctx, in.pod):
		return []string{
			"WARNING: no other working API server was found; the Kubernetes API is down until this one is back",
		}, err
	case len(probes(in.pod)) == 0:
		return []string{in.pod.Name + " has no HTTP probe, so it counts as healthy while it runs"}, err
	}
	return nil, err
}

// restoreFirst is the hint for a file that a running process has lost.
const restoreFirst = "restore that file first; the running process may hold the only copy of its content"

// checkInputs refuses to restart a pod that has lost a file or a key which it will need again. Its process may hold
// the only copy, and restoring the edited file would not bring that back.
func (e *Edit) checkInputs(running, next *content.Pod, d txn.Direction) error {
	replacesKeys := e.writes(running.OnNode(setting(running, encryption)))
	if d == txn.Forward && !replacesKeys {
		if err := e.node.checkKeysAreLoaded(running); err != nil {
			return err
		}
	}
	program := condition.Program(running.Name)
	for _, f := range cmdline.Effective(running.Args()) {
		file := running.OnNode(f.Value)
		if d == txn.Forward && e.writes(file) {
			continue
		}
		isInput := file != "" && host.IsInputFile(f.Name, f.Value) && !setup.Ignored(program, f.Name, next.Flag)
		storedObjectsNeedIt := f.Name == encryption && next.Flag(encryption) == ""
		isNeeded := storedObjectsNeedIt || namesFile(next, cmdline.Effective(next.Args()), file)
		if !isInput || !isNeeded {
			continue
		}
		if err := e.node.loadable(file, setup.IsCredential(program, f.Name, file)); err != nil {
			err = fmt.Errorf("%s would not survive a restart: --%s: %w", running.Name, f.Name, err)
			return usererr.Hint(err, restoreFirst)
		}
	}
	return nil
}

// namesFile reports whether one of a pod's flags leads to a file of the node.
func namesFile(pod *content.Pod, flags []cmdline.Flag, file string) bool {
	return slices.ContainsFunc(flags, func(f cmdline.Flag) bool { return pod.OnNode(f.Value) == file })
}

// restartsPods reports whether the edit changes a setting on which the kubelet's running pods depend.
func (e *Edit) restartsPods() bool {
	restartsStaticPods := func(change setup.Change) bool {
		return setup.HazardOf(condition.Kubelet, change).RestartsStaticPods
	}
	return e.kind.kubeletSetup().isEdited() && slices.ContainsFunc(e.kind.changes(txn.Forward), restartsStaticPods)
}

// revivesReader reports whether a write brings up a first reader that is down. A restore does not count if it only
// brings back what was running before the edit.
func (e *Edit) revivesReader(v view, d txn.Direction) bool {
	readers := e.kind.readers(v)
	if len(readers) == 0 || v[readers[0]].ok() {
		return false
	}
	return d == txn.Forward || !e.wasHealthy(readers[0])
}

// checkStaticPods refuses a restart of the kubelet or the runtime after which an etcd could start on other data, or on
// none. dir has the manifests after the write. startsStopped says that pods which are down may start.
func (e *Edit) checkStaticPods(v view, dir string, startsStopped bool) (err error) {
	restarts := e.kind.restarts(v)
	if !slices.Contains(restarts, kubelet) && !slices.Contains(restarts, runtime) {
		return nil
	}
	n := e.node
	dir = path.Clean(cmp.Or(dir, n.manifests))
	resumesManifests := startsStopped && !(v[kubelet].ok() && v[runtime].ok())
	files, _ := n.readManifests(dir) // the kubelet starts none that cannot be read
	for _, m := range files {
		if m.pod == nil {
			continue
		}
		in := v[m.pod.Name]
		if e.restartsPods() || (!in.running && startsStopped) {
			err = cmp.Or(err, n.checkEtcdStart(m.pod))
		}
		isAlive := in.running || !n.startOf(host.Etcd).IsZero() // a runtime that is down reports no containers
		if resumesManifests && isAlive && m.pod.Role() == host.Etcd {
			err = cmp.Or(err, n.checkPendingMember(m, in))
		}
		if dir != n.manifests && in.pod != nil {
			err = cmp.Or(err, checkMember(in.pod, m.pod), checkVersion(in.pod, m.pod))
		}
	}
	return err
}

// holdForQuorum returns an error if one of the parts is an etcd member whose restart could cost quorum.
func (e *Edit) holdForQuorum(ctx context.Context, v view, restarted []string) error {
	for _, name := range restarted {
		if !v[name].running || v.role(name) != host.Etcd {
			continue
		}
		if _, err := e.node.checkQuorum(ctx, v[name], true, txn.Back); err != nil {
			return err
		}
	}
	return nil
}
