package fileedit

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A kind is the part of an edit that depends on what is edited. Edit runs the steps that all kinds share.
type kind interface {
	planner
	scope
	guard
	activator
}

// A planner computes an edit, and keeps its own fields in the journal.
type planner interface {
	// target returns the journal's name for what f edits.
	target(f *edit.File) string
	// plan adds the files of the edit, with their new content.
	plan(ctx context.Context, f *edit.File) error
	// hasEffect reports whether the planned edit would do anything.
	hasEffect() bool
	// noteBefore keeps what the later steps must know of the node before the edit.
	noteBefore(ctx context.Context)
	save(r *record)
	load(r record) error
}

// A scope says what an edit affects.
type scope interface {
	// readers returns the parts that read the edited files.
	readers(v view) []string
	// restarts returns the readers that must restart to load the files.
	restarts(v view) []string
	// watch adds what must be observed beside the node's own parts.
	watch(d txn.Direction, w *watchlist)
	// changes returns the settings that a write alters. It compares contents, so the command's form does not matter.
	changes(d txn.Direction) []setup.Change
	// overriddenBy names what keeps a change from taking effect, or returns "".
	overriddenBy(change setup.Change) string
	// kubeletSetup returns the kubelet's flags and configuration before and after the edit.
	kubeletSetup() kubeletSetup
	// preview shows a write.
	preview(d txn.Direction) txn.Preview
	// reminder says what the operator must still do after the edit, or returns "".
	reminder() string
	// kubeadmSource returns nil unless kubeadm upgrade writes the edited file again.
	kubeadmSource(ctx context.Context) *kubeadmSource
}

// A guard decides whether a write is safe.
type guard interface {
	// review says what a write restarts, and refuses one that is unsafe or could not be verified.
	review(ctx context.Context, d txn.Direction) review
	// hazards returns what the kind adds to the checks of the table of settings.
	hazards(d txn.Direction) hazards
	// checkStart refuses a write that would start a program on other data. It also guards a rollback.
	checkStart(v view, d txn.Direction) error
	// hold returns any other reason not to write without the operator.
	hold(ctx context.Context, v view, d txn.Direction) error
	// whyNothingToUndo says why an undo would only end the journal's entry, or returns "".
	whyNothingToUndo(ctx context.Context) string
	// whyFinal says why the edit cannot be undone, or returns "".
	whyFinal() string
}

// An activator puts an edit into effect, and verifies it.
type activator interface {
	// state says how much of the edit is in effect.
	state() (txn.State, error)
	// outdated returns the processes or sandboxes that a write must replace.
	outdated(v view, d txn.Direction, state txn.State) map[string]bool
	write(d txn.Direction) error
	// activate makes the readers load the written files.
	activate(ctx context.Context, v view, d txn.Direction) error
	verify(ctx context.Context, d txn.Direction) error
	// exerciseNeeds returns what the kind adds to the exercises of the changed settings.
	exerciseNeeds(v view, d txn.Direction) exerciseNeeds
	// conclude takes the result of the edit's transaction, and returns the one for the operator.
	conclude(ctx context.Context, runner txn.Runner, err error) error
}

// newEdit returns an empty edit. It is the only function that chooses by edit.Kind.
func (n *Node) newEdit(name edit.Kind) (*Edit, error) {
	e := &Edit{
		node:        n,
		kindName:    name,
		after:       map[string][]byte{},
		attributes:  map[string]attributes{},
		newFileMode: 0o644,
		allowSmall:  n.AllowSmall,
	}
	base := baseEdit{e}
	switch name {
	case edit.Manifest:
		e.kind = &manifestEdit{baseEdit: base}
		e.newFileMode = 0o600 // as kubeadm's manifests
	case edit.Kubeconfig:
		e.kind = &kubeconfigEdit{documentEdit{base}}
	case edit.KubeletConfig:
		e.kind = &kubeletConfigEdit{documentEdit{base}}
	case edit.ComponentConfig:
		e.kind = &componentConfigEdit{documentEdit: documentEdit{base}}
	case edit.Service, edit.CNI:
		e.kind = &serviceEdit{baseEdit: base}
	case edit.Credentials:
		e.kind = &credentialsEdit{baseEdit: base}
	case edit.RestartComponent:
		e.kind = &restartEdit{baseEdit: base}
	default:
		return nil, fmt.Errorf("this version of ktriage does not know edits of the kind %q", name)
	}
	return e, nil
}

// baseEdit has the methods of a kind that writes its files and restarts their readers. Every kind embeds it.
type baseEdit struct{ *Edit }

func (b baseEdit) hasEffect() bool {
	return slices.ContainsFunc(b.Entry.Items, func(it journal.Item) bool { return it.After != digest(it.Before) })
}

func (baseEdit) noteBefore(context.Context) {}

func (baseEdit) save(*record) {}

func (baseEdit) load(record) error { return nil }

func (b baseEdit) restarts(v view) []string { return b.kind.readers(v) }

func (baseEdit) watch(txn.Direction, *watchlist) {}

func (baseEdit) changes(txn.Direction) []setup.Change { return nil }

func (baseEdit) overriddenBy(setup.Change) string { return "" }

func (b baseEdit) kubeletSetup() kubeletSetup { return kubeletSetup{node: b.node} }

func (b baseEdit) preview(d txn.Direction) txn.Preview {
	p := txn.Preview{Notes: slices.Clone(b.notes)}
	for _, it := range b.Entry.Items {
		p.Diff += txn.Diff(it.Name, b.contentOf(it, !d), it.Name, b.contentOf(it, d))
	}
	return p
}

func (b baseEdit) reminder() string { return b.storage.outcome }

func (baseEdit) kubeadmSource(context.Context) *kubeadmSource { return nil }

func (b baseEdit) review(ctx context.Context, d txn.Direction) review {
	return b.reviewRestarts(ctx, d)
}

func (baseEdit) hazards(txn.Direction) hazards { return hazards{} }

func (b baseEdit) checkStart(v view, d txn.Direction) error {
	return b.checkStaticPods(v, b.node.manifests, b.revivesReader(v, d))
}

func (b baseEdit) hold(ctx context.Context, v view, _ txn.Direction) error {
	if !b.restartsPods() {
		return nil
	}
	return b.holdForQuorum(ctx, v, v.names())
}

func (baseEdit) whyNothingToUndo(context.Context) string { return "" }

func (baseEdit) whyFinal() string { return "" }

func (b baseEdit) state() (txn.State, error) { return b.stateOfFiles(b.Entry.Items) }

func (b baseEdit) outdated(v view, _ txn.Direction, _ txn.State) map[string]bool {
	processes := map[string]bool{}
	for _, name := range b.kind.restarts(v) {
		processes[v[name].process] = true
	}
	return processes
}

func (b baseEdit) write(d txn.Direction) error {
	if d == txn.Back {
		return b.restoreFiles(b.Entry.Items)
	}
	if err := b.saveCopies(path.Base); err != nil {
		return err
	}
	return b.writeFiles()
}

func (b baseEdit) verify(ctx context.Context, d txn.Direction) error {
	return b.verifyRestart(ctx, d, expectation{})
}

func (baseEdit) exerciseNeeds(view, txn.Direction) exerciseNeeds { return exerciseNeeds{} }

func (baseEdit) conclude(_ context.Context, _ txn.Runner, err error) error { return err }
