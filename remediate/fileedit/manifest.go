package fileedit

import (
	"cmp"
	"context"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A manifestEdit changes the manifest of a static pod, and removes other files that define the same pod.
type manifestEdit struct {
	baseEdit
	podName string
	sandbox string // of the pod before the edit
	source  string // the copy that replaces a manifest which is missing or cannot be loaded
	// usesData is set if the edit moves etcd from a directory in its container to one of the node.
	usesData bool
	// setsNewQuota is set if the edit sets etcd's quota, and is not a revert.
	setsNewQuota bool

	mirror       *restore.Mirror // of a manifest that is repaired; may be nil
	rejectedFlag string          // on which the pod's container exited before the edit
}

func (m *manifestEdit) target(f *edit.File) string { return "the " + f.Name + " manifest" }

func (m *manifestEdit) plan(ctx context.Context, f *edit.File) error {
	m.podName = f.Name
	m.Entry.Program = f.Name
	switch {
	case hasOp(f, edit.Replace):
		return m.planReplace(ctx, f)
	case hasOp(f, edit.PutBack):
		return m.planPutBack(ctx, f)
	case hasOp(f, edit.UseData):
		return m.planUseData(ctx, f)
	}
	setsQuota := func(c edit.Change) bool { return c.Op == edit.SetFlag && c.Name == quotaFlag }
	m.setsNewQuota = f.Revert == nil && slices.ContainsFunc(f.Changes, setsQuota)
	return m.planChanges(ctx, f)
}

func (m *manifestEdit) noteBefore(ctx context.Context) {
	in := m.before[m.podName]
	m.sandbox = in.sandbox
	m.Entry.Encrypts = m.encrypts()
	if !in.ok() && len(in.runs) > 0 {
		flag := m.noteRejectedFlag(m.node.lastError(ctx, in.runs[0]))
		m.rejectedFlag = cmp.Or(flag, m.rejectedFlag)
	}
}

func (m *manifestEdit) save(r *record) {
	r.Pod = m.podName
	r.Sandbox = m.sandbox
	r.Copy = m.source
	r.UsesData = m.usesData
}

func (m *manifestEdit) load(r record) error {
	m.podName = r.Pod
	m.sandbox = r.Sandbox
	m.source = r.Copy
	m.usesData = r.UsesData
	return nil
}

func (m *manifestEdit) isPutBack() bool { return m.source != "" }

// pod returns the pod after a write in a direction, or nil if its manifest is invalid.
func (m *manifestEdit) pod(d txn.Direction) *content.Pod {
	pod, _ := content.ParsePod(m.effective(d))
	return pod
}

// untabbedPod is like pod, but also reads a manifest that is indented with tabs.
func (m *manifestEdit) untabbedPod(d txn.Direction) *content.Pod {
	text, _ := content.Untab(m.effective(d))
	pod, _ := content.ParsePod(text)
	return pod
}

// settings returns nil for content that cannot be parsed.
func (m *manifestEdit) settings(d txn.Direction) filesettings.Values {
	if pod := m.untabbedPod(d); pod != nil {
		return filesettings.OfPod(pod)
	}
	return nil
}

func same(a, b *content.Pod) bool { return a != nil && b != nil && reflect.DeepEqual(a.Pod, b.Pod) }

func (m *manifestEdit) readers(view) []string { return []string{m.podName} }

// watch takes the pod from the file that was in effect, or else from the first that defines it.
func (m *manifestEdit) watch(d txn.Direction, w *watchlist) {
	var pod *content.Pod
	for _, file := range w.manifests {
		definesPod := file.pod != nil && file.pod.Name == m.podName
		if definesPod && (pod == nil || file.path == m.runningFile) {
			pod = file.pod
		}
	}
	// Without a manifest, it may still run from an earlier content.
	if pod = cmp.Or(pod, m.pod(d), m.pod(!d)); pod != nil {
		w.pods[m.podName] = pod
	}
}

func (m *manifestEdit) changes(d txn.Direction) []setup.Change {
	if m.isPutBack() { // the component is exercised as a whole
		return nil
	}
	from := m.settings(!d)
	to := m.settings(d)
	if from == nil || len(to) == 0 {
		return []setup.Change{{Setting: m.mainFile}}
	}
	return filesettings.Changes(from, to)
}

// schedulerConfigReplaces has the flags that kube-scheduler ignores beside --config. Source: DeprecatedOptions in
// k8s.io/kubernetes/cmd/kube-scheduler/app/options.
var schedulerConfigReplaces = []string{
	"--profiling", "--contention-profiling", "--kubeconfig",
	"--kube-api-content-type", "--kube-api-qps", "--kube-api-burst",
}

func (m *manifestEdit) overriddenBy(change setup.Change) string {
	pod := m.pod(txn.Forward)
	if pod == nil {
		return ""
	}
	switch pod.Role() {
	case host.Etcd:
		if file := setting(pod, "config-file"); file != "" && strings.HasPrefix(change.Setting, "--") {
			return "etcd's configuration file " + file
		}
	case host.Scheduler:
		if file := pod.Flag("config"); file != "" && slices.Contains(schedulerConfigReplaces, change.Setting) {
			return "the scheduler's configuration file " + file
		}
	}
	return ""
}

func (m *manifestEdit) preview(d txn.Direction) txn.Preview {
	p := txn.Preview{Notes: slices.Clone(m.notes)}
	main := m.after[m.mainFile]
	for _, it := range m.Entry.Items {
		isRemoved := m.after[it.Name] == nil
		switch {
		case d == txn.Back && m.staysOut(it):
			p.Notes = append(p.Notes, "leaves the copy "+it.Name+" out: it could start etcd as a new cluster")
		case !isRemoved:
			p.Diff += txn.Diff(it.Name, m.contentOf(it, !d), it.Name, m.contentOf(it, d))
		case d == txn.Back:
			p.Diff += txn.Diff(m.mainFile, main, it.Name, it.Before)
			p.Notes = append(p.Notes, "puts the copy "+it.Name+" back")
		case it.Name == m.runningFile: // the diff shows what changes for the pod
			p.Diff += txn.Diff(it.Name, it.Before, m.mainFile, main)
			p.Notes = append(p.Notes, "moves "+it.Name+" out of the directory")
		default:
			p.Notes = append(p.Notes, "moves the copy "+it.Name+" out of the directory; "+m.compareCopy(it))
		}
	}
	return p
}

// compareCopy says how a removed copy differs from the file that was in effect.
func (m *manifestEdit) compareCopy(it journal.Item) string {
	differences := txn.Diff(m.runningFile, m.effective(txn.Back), it.Name, it.Before)
	if differences == "" {
		return "it is identical"
	}
	return "it differs, and this is not applied:\n" + strings.TrimSuffix(differences, "\n")
}

// outdated returns the pod's sandbox if the write changes the pod. The kubelet may not have seen the content that is
// taken back, and then keeps the sandbox from before the edit.
func (m *manifestEdit) outdated(v view, d txn.Direction, state txn.State) map[string]bool {
	sandbox := v[m.podName].sandbox
	changesPod := m.pod(!d) != nil && !same(m.pod(d), m.pod(!d))
	keepsSandbox := d == txn.Back && (state == txn.Before || sandbox == m.sandbox)
	return map[string]bool{sandbox: changesPod && !keepsSandbox}
}

func (m *manifestEdit) write(d txn.Direction) error {
	if d == txn.Back {
		// The items are in the kubelet's order, so that the same file wins as before.
		return m.restoreFiles(slices.DeleteFunc(slices.Clone(m.Entry.Items), m.staysOut))
	}
	if err := m.saveCopies(path.Base); err != nil {
		return err
	}
	// The main file is written before a copy is removed, so that a stale file never stands alone. It is written again
	// afterwards, because the kubelet stops a pod when any of its files is removed.
	if len(m.Entry.Items) > 1 {
		if err := m.writeFile(m.mainFile); err != nil {
			return err
		}
	}
	return m.writeFiles()
}

// activate has nothing to do, because the kubelet watches the manifests.
func (m *manifestEdit) activate(context.Context, view, txn.Direction) error { return nil }

func (m *manifestEdit) verify(ctx context.Context, d txn.Direction) error {
	if down := m.cannotStartPods(); m.isPutBack() && down != "" {
		return notVerified("static pods cannot start or stop yet: " + down)
	}
	// The restarted kubelet has loaded the edited pod. If that got no sandbox, nothing shows whether it has given it up.
	if d == txn.Back && m.node.hasRestartedStuckKubelet && m.observe(ctx, d)[m.podName].sandbox == m.sandbox {
		return notVerified("the kubelet may keep the edited pod until you run systemctl restart kubelet")
	}
	want := expectation{pod: m.pod(d), isOtherFault: m.failsOnOtherFlag}
	if d == txn.Forward && m.usesData {
		return m.verifyDataIsBack(ctx, want)
	}
	return m.verifyRestart(ctx, d, want)
}

// failsOnOtherFlag reports whether a container that was down now exits on a flag that the edit left alone. A component
// names only the first flag that it rejects, so restoring would bring back the one that was repaired.
func (m *manifestEdit) failsOnOtherFlag(lastError string) bool {
	flag, _ := rejectedFlagIn(lastError)
	old := m.pod(txn.Back)
	changed := m.pod(txn.Forward)
	if flag == "" || old == nil || changed == nil || m.wasHealthy(m.podName) {
		return false
	}
	keepsFlag := old.Flag(flag) != "" && old.Flag(flag) == changed.Flag(flag)
	keepsImage := old.Container().Image == changed.Container().Image
	failedOnOther := m.rejectedFlag != "" && m.rejectedFlag != flag
	return keepsFlag && keepsImage && failedOnOther
}

func (m *manifestEdit) exerciseNeeds(v view, d txn.Direction) exerciseNeeds {
	needs := exerciseNeeds{isRepair: m.pod(txn.Back) == nil, etcdMember: m.pod(d)}
	if v.role(m.podName) == host.Etcd && !storesIn(v.apiServer(), m.pod(d)) {
		needs.unseen = "no API server on this node stores its objects through this etcd member alone"
	}
	return needs
}
