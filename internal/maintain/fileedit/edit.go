package fileedit

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain/exercise"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/filesettings"
	"github.com/ktriage/ktriage/internal/model/program"
	"github.com/ktriage/ktriage/internal/model/restore"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// An Edit is a change of one file, with the removal of its copies, of the files of one systemd service, or of a node's credentials.
type Edit struct {
	Entry *journal.Entry
	record

	node       *Node
	after      map[string][]byte // by file; nil if it is removed
	notes      []string
	mirror     *restore.Mirror // of a manifest that is repaired; may be nil
	undo       bool            // it was opened from the journal,
	unfinished bool            // and was killed
	before     view            // at the last preview
	stale      map[string]bool // the sandboxes and processes that the last write has to replace
	rejected   string          // the flag on which the instance exited before the edit
	hastened   []string        // the pods whose back-off was ended
	excused    []string        // the parts that new credentials have not brought back
	served     bool            // an instance was healthy with the new content

	unknownFlag string    // rejected, if the program has no such flag
	began       time.Time // before the first write
	session     exercise.Session
	podsBefore  []runningPod
	working     []string // what the last verification saw work

	files content.Service            // of the edited service, as they are on the node
	args  map[txn.Direction][]string // of the kubelet, if its service is edited and its files show them

	// These are set by withRunningKubelet.
	loaded       map[txn.Direction]filesettings.Values
	kubeletMinor int
}

// A record is the Data of a journal entry.
type record struct {
	Kind       edit.Kind             `json:"kind"`
	Pod        string                `json:"pod,omitempty"`
	Main       string                `json:"main"`    // the file that has the new content
	Running    string                `json:"running"` // the file that was in effect
	Attributes map[string]attributes `json:"attributes"`
	AllowSmall bool                  `json:"allowSmall,omitempty"`
	Healthy    []string              `json:"healthy"`           // the parts that worked before the edit
	Sandbox    string                `json:"sandbox,omitempty"` // of the pod before the edit
	Worked     []exercise.Name       `json:"worked,omitempty"`  // the exercises that passed before the edit

	Copy    string   `json:"copy,omitempty"`    // from which a manifest is put back
	Flag    string   `json:"flag,omitempty"`    // that names the edited file of a component
	Unit    string   `json:"unit,omitempty"`    // the edited systemd service
	Configs []string `json:"configs,omitempty"` // those of the files that are the runtime's TOML configuration
	Network string   `json:"network,omitempty"` // the one that is the CNI configuration
	// UsesData is set if the edit moves etcd from a directory in its container to one of the node.
	UsesData bool `json:"usesData,omitempty"`

	// Of an edit of credentials:
	Restarts    []string `json:"restarts,omitempty"`    // the parts that restart, in order
	Awaited     []string `json:"awaited,omitempty"`     // the other parts that must work afterwards
	Kubeconfigs []string `json:"kubeconfigs,omitempty"` // those of the files that are kubeconfigs
}

// Open returns the edit of a journal entry.
func (n *Node) Open(entry *journal.Entry) (*Edit, error) {
	e := &Edit{Entry: entry, node: n, after: map[string][]byte{}, undo: true, unfinished: entry.Stage.Unfinished()}
	if err := json.Unmarshal(entry.Data, &e.record); err != nil {
		return nil, fmt.Errorf("read edit %s: %w", entry.ID, err)
	}
	e.AllowSmall = e.AllowSmall || n.AllowSmall
	for _, it := range entry.Items {
		b, err := n.read(it.Name)
		if err != nil {
			return nil, err
		}
		e.after[it.Name] = b
	}
	if e.Kind == edit.Service {
		if _, err := e.readService(); err != nil {
			return nil, err
		}
		e.resolveKubeletArgs()
	}
	return e, n.editable()
}

func digest(content []byte) string {
	if content == nil {
		return ""
	}
	return journal.Digest(content)
}

// State implements txn.Target.
func (e *Edit) State(context.Context) (txn.State, error) {
	before, after := true, true
	for _, it := range e.Entry.Items {
		b, err := e.node.read(it.Name)
		old, written := digest(b) == digest(it.Before), digest(b) == it.After
		if err != nil || !old && !written {
			return txn.Changed, err
		}
		before, after = before && old, after && written
	}
	switch {
	case before:
		return txn.Before, nil
	case after:
		return txn.After, nil
	}
	return txn.Partly, nil
}

// effective returns the content that is in effect after a write in a direction.
func (e *Edit) effective(d txn.Direction) []byte {
	if d == txn.Forward {
		return e.after[e.Main]
	}
	if i := slices.IndexFunc(e.Entry.Items, func(it journal.Item) bool { return it.Name == e.Running }); i >= 0 {
		return e.Entry.Items[i].Before
	}
	return e.after[e.Main]
}

// pod returns the pod of a manifest edit in a direction, or nil if it is invalid.
func (e *Edit) pod(d txn.Direction) *content.Pod {
	p, _ := content.ParsePod(e.effective(d))
	return p
}

// readers returns the parts that have to restart with the file.
func (e *Edit) readers(v view) (names []string) {
	switch {
	case e.Kind == edit.Manifest:
		return []string{e.Pod}
	case e.Kind == edit.Credentials:
		return slices.Clone(e.Restarts)
	case e.editsRuntime():
		return []string{runtime}
	case e.editsKubeletService() || e.Main == e.node.kubeletConfig || e.Main == e.node.kubelet:
		return []string{kubelet}
	}
	for _, name := range v.names() {
		if p := v[name].pod; p != nil && p.Namespace == "kube-system" &&
			slices.ContainsFunc(cmdline.Parse(p.Args()), func(f cmdline.Flag) bool { return p.OnNode(f.Value) == e.Main }) {
			names = append(names, name)
		}
	}
	return names
}

// previewFiles shows a write in a direction.
func (e *Edit) previewFiles(d txn.Direction) (p txn.Preview) {
	if e.Kind == edit.Service {
		return e.previewService(d)
	}
	if e.Kind == edit.Credentials {
		return e.previewCredentials(d)
	}
	p.Notes = slices.Clone(e.notes)
	for _, it := range e.Entry.Items {
		switch now := e.after[it.Name]; {
		case d == txn.Back && e.staysOut(it):
			p.Notes = append(p.Notes, "leaves the copy "+it.Name+" out: it could start etcd as a new cluster")
		case d == txn.Back && now == nil:
			p.Diff += txn.Diff(e.Main, e.after[e.Main], it.Name, it.Before)
			p.Notes = append(p.Notes, "puts the copy "+it.Name+" back")
		case d == txn.Back:
			p.Diff += txn.Diff(it.Name, now, it.Name, it.Before)
		case now == nil && it.Name == e.Running: // what changes for the pod
			p.Diff += txn.Diff(it.Name, it.Before, e.Main, e.after[e.Main])
			p.Notes = append(p.Notes, "moves "+it.Name+" out of the directory")
		case now == nil:
			differences := txn.Diff(e.Running, e.effective(txn.Back), it.Name, it.Before)
			p.Notes = append(p.Notes, "moves the copy "+it.Name+" out of the directory; "+
				cmp.Or(strings.TrimSuffix(prefixed("it differs, and this is not applied:\n", differences), "\n"), "it is identical"))
		default:
			p.Diff += txn.Diff(it.Name, it.Before, it.Name, now)
		}
	}
	return p
}

// Preview implements txn.Target.
func (e *Edit) Preview(ctx context.Context, d txn.Direction) (p txn.Preview, err error) {
	p = e.previewFiles(d)
	p.Changes = true
	e.before = e.observe(ctx, d)
	if d == txn.Forward {
		e.Healthy, e.Sandbox, e.Entry.Encrypts = e.before.healthy(), e.before[e.Pod].sandbox, e.encrypts()
		e.noteRejectedFlag(ctx)
		if err := e.checkOverrides(); err != nil {
			return p, err
		}
		if e.Entry.Data, err = json.Marshal(e.record); err != nil {
			return p, err
		}
	} else if s, _ := e.State(ctx); s == txn.Before && e.Kind == edit.Manifest {
		return txn.Preview{Notes: []string{"the files have their previous content; this only ends the edit"}}, nil
	}
	notes, err := e.guard(ctx, d)
	warnings, harm := e.checkHazards(ctx, d)
	p.Notes = slices.Concat(p.Notes, notes, e.exercisePlan(d).Notes(), warnings, e.runtimeWarnings(d), e.holdWarnings(d))
	return p, errors.Join(harm, err, e.checkEtcd(e.before, d), e.checkRuntime(e.before, d), e.checkLoadable(d), e.checkCredentialStarts(ctx, d))
}

func prefixed(prefix, s string) string {
	if s == "" {
		return ""
	}
	return prefix + s
}

// guard says what a write restarts, and refuses one that is unsafe or could not be verified.
func (e *Edit) guard(ctx context.Context, d txn.Direction) (notes []string, err error) {
	v, readers := e.before, e.readers(e.before)
	ofKubelet := slices.Contains(readers, kubelet)
	ofPods := !ofKubelet && !e.editsRuntime() && len(readers) > 0
	switch down := e.cannotStartPods(); {
	case (ofKubelet || e.restartsRuntime()) && e.node.systemctl == nil:
		return nil, usererr.Hint(errors.New(readers[0]+" cannot be restarted under --host-root"), "run it on the node itself, or with --ssh=HOST")
	case d == txn.Forward && ofPods && down != "" && !e.mayWaitForKubelet():
		return nil, usererr.Hint(errors.New("the edit could not take effect: "+down), "repair that first; ktriage doctor on this node shows how")
	}
	notes = e.unitReaders()
	for _, name := range readers {
		notes = append(notes, e.restartNote(name, d))
	}
	for _, name := range v.names() {
		in := v[name]
		if e.Pod == name && e.pod(d) != nil && !in.running {
			in.pod = e.pod(d)
		}
		restarts := slices.Contains(readers, name) || ofKubelet && e.restartsPods()
		if restarts && in.running && in.pod != nil {
			err = errors.Join(err, e.checkInputs(in.pod, d))
		}
		switch {
		case in.pod == nil, !restarts:
		case in.pod.Role() == host.Etcd && in.running:
			note, refusal := e.node.checkQuorum(ctx, in, e.AllowSmall, d)
			notes, err = append(notes, note), errors.Join(err, refusal)
		case in.pod.Role() == host.APIServer && in.ok() && !e.node.otherAPIServer(ctx, in.pod):
			notes = append(notes, "WARNING: no other working API server was found; the Kubernetes API is down until this one is back")
		case len(probes(in.pod)) == 0:
			notes = append(notes, name+" has no HTTP probe, so it counts as healthy while it runs")
		}
	}
	return notes, err
}

// restartNote says what a write does to a part that reads the files.
func (e *Edit) restartNote(name string, d txn.Direction) string {
	switch {
	case e.editsRuntime() && !e.restartsRuntime():
		return "restarts nothing: the container runtime reloads the CNI configuration, and uses it for new pods"
	case e.Copy != "" && d == txn.Back:
		return "stops " + name
	case e.Copy != "":
		return "starts " + name
	case e.before[name].ok():
		return "restarts " + name + ", which is healthy"
	}
	return "restarts " + name + ", which is not healthy"
}

// checkInputs refuses to restart a pod that has lost a file which it will need again. Its process may hold the only copy of
// the content, and restoring the edited file would not bring that back.
func (e *Edit) checkInputs(running *content.Pod, d txn.Direction) error {
	next, program := running, condition.Program(running.Name)
	if running.Name == e.Pod {
		next = cmp.Or(e.pod(d), running)
	}
	for _, f := range cmdline.Effective(running.Args()) {
		file := running.OnNode(f.Value)
		needed := f.Name == encryption && next.Flag(encryption) == "" || // the stored objects need it
			slices.ContainsFunc(cmdline.Effective(next.Args()), func(g cmdline.Flag) bool { return next.OnNode(g.Value) == file })
		if d == txn.Forward && e.writes(file) {
			continue
		}
		if file == "" || !needed || !host.IsInputFile(f.Name, f.Value) || setup.Ignored(program, f.Name, next.Flag) {
			continue
		}
		if err := e.node.loadable(file, setup.IsCredential(program, f.Name, file)); err != nil {
			return usererr.Hint(fmt.Errorf("%s would not survive a restart: --%s: %w", running.Name, f.Name, err),
				"restore that file first; the running process may hold the only copy of its content")
		}
	}
	return nil
}

// setsKubeletFields reports whether the edit is of the kubelet's configuration, or of flags that can override it.
func (e *Edit) setsKubeletFields() bool { return e.Kind == edit.KubeletConfig || e.args != nil }

// restartsPods reports whether the edit changes a setting on which the kubelet's running pods depend.
func (e *Edit) restartsPods() bool {
	return e.setsKubeletFields() && slices.ContainsFunc(e.changes(txn.Forward), func(change setup.Change) bool {
		return setup.HazardOf(condition.Kubelet, change).RestartsStaticPods
	})
}

// Write implements txn.Target.
func (e *Edit) Write(ctx context.Context, d txn.Direction) error {
	n := e.node
	v := e.observe(ctx, d)
	state, err := e.State(ctx)
	if err != nil {
		return err
	}
	if state == txn.Changed || d == txn.Forward && state != txn.Before {
		return txn.ErrChanged
	}
	e.stale = map[string]bool{}
	for _, name := range e.readers(v) {
		if e.Kind != edit.Manifest {
			e.stale[v[name].process] = !e.editsRuntime() || e.restartsRuntime()
		} else if state != txn.Before || d == txn.Forward {
			// The kubelet may not have seen the other content, and then keeps the pod.
			e.stale[v[name].sandbox] = e.pod(!d) != nil && !same(e.pod(d), e.pod(!d)) && (d == txn.Forward || v[name].sandbox != e.Sandbox)
		}
	}
	for _, it := range e.Entry.Items {
		os.Remove(journal.Temporary(n.resolve(it.Name))) // of a killed edit
	}
	if d == txn.Forward {
		err = e.writeNew()
	} else if state != txn.Before {
		// In the kubelet's order, so that the same file wins as before.
		for _, it := range e.Entry.Items {
			if !e.staysOut(it) {
				err = errors.Join(err, n.write(it.Name, it.Before, e.Attributes[it.Name]))
			}
		}
	}
	if err != nil || e.Kind == edit.Manifest {
		return err
	}
	switch e.Kind {
	case edit.Service:
		err = e.restartService(ctx, d)
	case edit.Credentials:
		err = e.restartForCredentials(ctx, d, v)
	default:
		for _, name := range e.readers(v) {
			err = errors.Join(err, n.restart(ctx, name, v[name]))
		}
	}
	if err != nil && d == txn.Back {
		return fmt.Errorf("the file has its previous content, but what reads it was not restarted: %w", err)
	}
	return err
}

// writeNew writes the main file before it removes a copy, so that a stale file never stands alone, and again afterwards:
// the kubelet stops a pod when any of its files is removed.
func (e *Edit) writeNew() error {
	saved := e.node.root.Path(path.Join(journal.NodeDir, e.Entry.ID))
	err := os.MkdirAll(saved, 0o700)
	for _, it := range e.Entry.Items {
		name := path.Base(it.Name)
		if e.Kind == edit.Credentials { // two of them are named ca.crt
			name = path.Base(path.Dir(it.Name)) + "_" + name
		}
		if err == nil && it.Before != nil { // for a restore without ktriage
			err = journal.Replace(filepath.Join(saved, name), it.Before, nil)
		}
	}
	if err == nil && e.Kind == edit.Credentials {
		err = e.protectKeys()
	}
	main := func() error { return e.node.write(e.Main, e.after[e.Main], e.Attributes[e.Main]) }
	if err == nil && len(e.Entry.Items) > 1 && e.Kind == edit.Manifest {
		err = main()
	}
	for _, it := range e.Entry.Items {
		if err == nil && it.Name != e.Main {
			err = e.node.write(it.Name, e.after[it.Name], e.Attributes[it.Name])
		}
	}
	if err != nil {
		return err
	}
	return main()
}

// restart also removes the container's earlier runs. With one left, the kubelet's back-off could last five minutes.
func (n *Node) restart(ctx context.Context, name string, in part) error {
	if name == kubelet {
		return n.restartUnit(ctx, program.Of(n.found, host.Kubelet).Restart().Unit)
	}
	return n.runtime(func(conn cri.Conn) (err error) {
		for _, c := range slices.Backward(in.runs) {
			if c.Running {
				err = conn.Stop(ctx, c.ID, 30)
			}
			_ = conn.Remove(ctx, c.ID) // the kubelet may be quicker
		}
		return err
	})
}

// Reminder says what would revert the edit, or "".
func (e *Edit) Reminder() string {
	switch {
	case e.Kind == edit.Credentials && e.writes(e.node.kubeconfigOf(exercise.Admin)):
		return "replace the copies of the previous admin.conf too, such as ~/.kube/config"
	case e.Network != "":
		return "a network plugin that generates " + e.Network + " overwrites this edit, unless its own configuration has it too"
	case e.Kind == edit.KubeletConfig:
		return "kubeadm upgrade overwrites this edit, unless the ConfigMap kube-system/kubelet-config or a kubeadm patch has it too"
	case e.Kind == edit.Manifest && e.pod(txn.Forward).Role() != "" && e.pod(txn.Back) != nil && !same(e.pod(txn.Back), e.pod(txn.Forward)):
		return "kubeadm upgrade overwrites this edit, unless the ClusterConfiguration (ConfigMap kube-system/kubeadm-config) or a kubeadm patch has it too"
	}
	return ""
}
