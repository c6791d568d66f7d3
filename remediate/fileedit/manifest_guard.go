package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/txn"
)

// encryption is the one flag whose removal makes what was written meanwhile unreadable for good. Tokens and
// certificates are issued again.
const encryption = "encryption-provider-config"

func (m *manifestEdit) review(ctx context.Context, d txn.Direction) review {
	// Only one preview is shown, so a later one cannot allow more than the first.
	m.mayRestartKubelet = (m.mayRestartKubelet || !m.hasPreviewed) &&
		m.node.mayRestartKubeletFor(m.before[m.podName]) && !m.before[access(m.node.kubelet)].ok()
	m.hasPreviewed = true
	r := review{warnings: m.holdWarnings(d)}
	if err := m.checkCanRestart(d); err != nil && !m.mayWaitForKubelet() {
		r.restartRefusal = err
		return r
	}
	switch {
	case !m.isPutBack():
		r.notes = []string{m.restartNote(m.podName)}
	case d == txn.Forward:
		r.notes = []string{"starts " + m.podName}
	default:
		r.notes = []string{"stops " + m.podName}
	}
	in := m.before[m.podName]
	if !in.seen {
		return r
	}
	if m.mayRestartKubelet {
		r.notes = append(r.notes, "restarts the kubelet if it cannot replace the pod without the API server")
	}
	next := cmp.Or(m.pod(d), in.pod)
	if !in.running {
		in.pod = next
	}
	notes, err := m.checkPodRestart(ctx, in, next, d)
	r.notes = append(r.notes, notes...)
	r.restartRefusal = err
	return r
}

// mayWaitForKubelet reports whether the edit is made even though its pod cannot start yet. A manifest that is put back
// replaces nothing that works. The API server's is an exception, because checkStoreBeforeStart needs the runtime.
func (m *manifestEdit) mayWaitForKubelet() bool {
	return m.isPutBack() && (m.before[runtime].ok() || m.before.role(m.podName) != host.APIServer)
}

func (m *manifestEdit) checkStart(_ view, d txn.Direction) error {
	if why := m.whyFinal(); why != "" && d == txn.Back {
		return errors.New(why)
	}
	if err := m.node.checkEtcdStart(m.pod(d)); err != nil || d == txn.Forward {
		return err
	}
	for _, it := range m.Entry.Items {
		if it.Name == m.runningFile || m.staysOut(it) {
			continue
		}
		copied, _ := content.ParsePod(it.Before)
		if err := m.node.checkEtcdStart(copied); err != nil { // the kubelet may run any copy
			return err
		}
	}
	edited := m.pod(txn.Forward)
	previous := m.pod(txn.Back)
	if mayHaveRun := m.isUndo || m.hasServed; mayHaveRun && edited != nil && previous != nil {
		return checkVersion(edited, previous)
	}
	return nil
}

// staysOut reports whether a restore leaves out a removed copy, because it could start etcd as a new cluster.
func (m *manifestEdit) staysOut(it journal.Item) bool {
	copied, _ := content.ParsePod(it.Before)
	return it.After == "" && it.Name != m.runningFile && m.node.checkEtcdStart(copied) != nil
}

func (m *manifestEdit) whyNothingToUndo(ctx context.Context) string {
	if state, _ := m.State(ctx); state == txn.Before { // it is Changed after an error
		return "the files have their previous content"
	}
	return ""
}

func (m *manifestEdit) whyFinal() string {
	if m.usesData {
		return "the previous manifest would start etcd with an empty database, and the kubelets would delete their pods"
	}
	return ""
}

func (m *manifestEdit) hold(ctx context.Context, v view, d txn.Direction) error {
	hasContentToReplace := m.pod(!d) != nil && !m.stale[v[m.podName].sandbox]
	if d == txn.Back {
		if err := m.checkNothingIsMigrated(v, hasContentToReplace); err != nil {
			return err
		}
	}
	if !hasContentToReplace {
		return nil
	}
	return m.holdForQuorum(ctx, v, m.readers(v))
}

// checkNothingIsMigrated refuses a rollback if the new pod may have written what the previous one cannot read.
// isNew says that the pod in the view has the new content.
func (m *manifestEdit) checkNothingIsMigrated(v view, isNew bool) error {
	name := m.podName
	in := v[name]
	// Without its KMS plugin an API server runs, but encrypts nothing.
	mayServe := isNew && in.running && !strings.Contains(in.problem, "kms-provider")
	isOtherVersion := changesMinorVersion(m.pod(txn.Back), m.pod(txn.Forward))
	hasServed := m.hasServed || m.isUndo // the journal does not say
	switch {
	case m.encrypts() && (hasServed || mayServe):
		return fmt.Errorf("%s has run with the new --%s, and could not read what it may have encrypted without it",
			name, encryption)
	case hasServed && v.role(name) == host.APIServer && isOtherVersion:
		return fmt.Errorf("another minor version of %s has served, "+
			"and may have stored objects that the previous one cannot read", name)
	case isNew && len(in.runs) > 0 && m.migratedDirectory() != "":
		return fmt.Errorf("the new image of %s has run, and may have migrated the data in %s",
			name, m.migratedDirectory())
	}
	return nil
}

// holdWarnings announces the cases in which Hold will keep a failed edit.
func (m *manifestEdit) holdWarnings(d txn.Direction) (notes []string) {
	if d == txn.Forward && m.encrypts() {
		notes = append(notes, "WARNING: once it has run with this --"+encryption+
			", the edit is not restored automatically, even on Ctrl-C")
	}
	if why := m.whyFinal(); d == txn.Forward && why != "" {
		notes = append(notes, "WARNING: the edit is never restored, even on Ctrl-C, because "+why)
	}
	if dir := m.migratedDirectory(); dir != "" {
		notes = append(notes, "WARNING: the edit's image can migrate the data in "+dir+
			", which the previous image may then be unable to read; "+
			"once it has run, the edit is not restored automatically")
	}
	return notes
}

// encrypts reports whether the new content may encrypt with keys that the previous content lacks.
func (m *manifestEdit) encrypts() bool {
	old := m.pod(txn.Back)
	changed := m.pod(txn.Forward)
	// Before a manifest was put back, no content could read the objects.
	if changed == nil || changed.Flag(encryption) == "" || m.isPutBack() {
		return false
	}
	file := changed.Flag(encryption)
	return old == nil || old.Flag(encryption) != file || old.OnNode(file) != changed.OnNode(file)
}

// migratedDirectory returns a directory of the node that a new image can write to, or "". The control plane's own pods
// are left out: only etcd keeps data, and checkVersion guards that.
func (m *manifestEdit) migratedDirectory() string {
	old := m.pod(txn.Back)
	changed := m.pod(txn.Forward)
	if old == nil || changed == nil || changed.Role() != "" || old.Container().Image == changed.Container().Image {
		return ""
	}
	for _, mount := range changed.Container().VolumeMounts {
		if dir := changed.OnNode(mount.MountPath); dir != "" && !mount.ReadOnly {
			if isDir, _ := m.node.stat(dir); isDir {
				return dir
			}
		}
	}
	return ""
}
