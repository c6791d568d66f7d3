package fileedit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/txn"
)

// An Edit is a change of some of a node's files, with the restart of the programs that read them.
type Edit struct {
	Entry *journal.Entry

	node     *Node
	kind     kind
	kindName edit.Kind

	// These describe the files.
	mainFile    string            // the file that has the new content
	runningFile string            // the file that was in effect
	after       map[string][]byte // the new content by file; nil for a file that is removed
	attributes  map[string]attributes
	newFileMode fs.FileMode
	notes       []string // for the preview

	allowSmall   bool // see Node.AllowSmall
	isUndo       bool // the edit was opened from the journal
	isUnfinished bool // its journal entry was unfinished

	// mayRestartKubelet says that every preview so far has announced the restart of a stuck kubelet.
	mayRestartKubelet, hasPreviewed bool

	// These describe the node before the write.
	before      view            // at the last preview
	healthy     []string        // the parts that worked before the edit, even during its undo
	worked      []exercise.Name // the exercises that passed before the edit
	unknownFlag string          // a flag on which the reader exited, because it has no such flag
	unchecked   []string        // what the guards of the last preview went on without
	hasRisks    bool            // the table of settings has a hazard for one of the changes
	podsBefore  []runningPod
	began       time.Time

	// These describe the write and its verification.
	stale     map[string]bool // the sandboxes and processes that the last write has to replace
	hastened  []string        // the pods whose back-off was ended
	hasServed bool            // a reader was healthy with the new content
	session   exercise.Session
	working   []string // what the last verification saw work
	storage   configStorage
}

// Run makes the edit as a transaction.
func (e *Edit) Run(ctx context.Context, runner txn.Runner) error {
	err := e.kind.conclude(ctx, runner, runner.Run(ctx, e.Entry, e))
	if err == nil && !runner.DryRun {
		e.store(ctx, runner)
	}
	return err
}

// State implements txn.Target.
func (e *Edit) State(context.Context) (txn.State, error) { return e.kind.state() }

// stateOfFiles says which content some of the edit's files have.
func (e *Edit) stateOfFiles(items []journal.Item) (txn.State, error) {
	allOld := true
	allNew := true
	for _, it := range items {
		present, err := e.node.read(it.Name)
		isOld := digest(present) == digest(it.Before)
		isNew := digest(present) == it.After
		if err != nil || (!isOld && !isNew) {
			return txn.Changed, err
		}
		allOld = allOld && isOld
		allNew = allNew && isNew
	}
	switch {
	case allOld:
		return txn.Before, nil
	case allNew:
		return txn.After, nil
	}
	return txn.Partly, nil
}

// Preview implements txn.Target.
func (e *Edit) Preview(ctx context.Context, d txn.Direction) (txn.Preview, error) {
	p := e.kind.preview(d)
	p.Changes = true
	p.Binding = e.binding(d)
	e.before = e.observe(ctx, d)
	e.unchecked = nil
	if d == txn.Forward {
		e.healthy = e.before.healthy()
		e.kind.noteBefore(ctx)
		if err := e.checkOverrides(); err != nil {
			return p, err
		}
		if err := e.saveRecord(); err != nil {
			return p, err
		}
	} else if why := e.kind.whyNothingToUndo(ctx); why != "" {
		return txn.Preview{Notes: []string{why + "; this only ends the edit"}}, nil
	}
	r := e.kind.review(ctx, d)
	warnings, harm := e.checkHazards(ctx, d)
	p.Notes = slices.Concat(p.Notes, r.notes, e.announceStorage(ctx, d), e.exercisePlan(d).Notes(), warnings, r.warnings, e.unchecked)
	if waiting := e.waitingSchedulers(e.before); len(waiting) > 0 && d == txn.Forward {
		p.Notes = append(p.Notes, "then restarts "+phrase.And(waiting)+", which cannot reach the API server, so that it reconnects at once")
	}
	p.Details = append(p.Details, e.exercisePlan(d).Details()...)
	p.TestObjects = e.exercisePlan(d).Footprint()
	return p, errors.Join(harm, r.restartRefusal, e.kind.checkStart(e.before, d), r.otherRefusal)
}

func (e *Edit) binding(d txn.Direction) (b txn.Binding) {
	_, isGenerated := e.kind.(*credentialsEdit)
	for _, it := range e.Entry.Items {
		after := e.contentOf(it, d)
		if isGenerated && d == txn.Forward {
			after = nil
		}
		b.Add(it.Name, "", e.contentOf(it, !d), after)
	}
	for _, a := range e.attributes {
		if isGenerated { // the file behind a new link is named after the time, and has the link's content
			delete(b, a.Link)
		}
	}
	return b
}

// Write implements txn.Target.
func (e *Edit) Write(ctx context.Context, d txn.Direction) error {
	v := e.observe(ctx, d)
	state, err := e.State(ctx)
	if err != nil {
		return err
	}
	if state == txn.Changed || (d == txn.Forward && state != txn.Before) {
		return txn.ErrChanged
	}
	if d == txn.Back && e.storage.isStored {
		e.storage.isBehind = e.followUndo(ctx, d) != nil // first, because the write may stop the API server
	}
	e.stale = e.kind.outdated(v, d, state)
	for _, it := range e.Entry.Items {
		os.Remove(journal.Temporary(e.node.resolve(it.Name))) // of a killed edit
	}
	if d == txn.Forward || state != txn.Before {
		if err := e.kind.write(d); err != nil {
			return err
		}
	}
	err = e.kind.activate(ctx, v, d)
	if err != nil && d == txn.Back {
		return fmt.Errorf("the file has its previous content, but what reads it was not restarted: %w", err)
	}
	return err
}

// maxKubeletOutage bounds --timeout for an edit that restarts a working kubelet. By default, the pods of a node are
// evicted five minutes after it has become NotReady.
const maxKubeletOutage = 4 * time.Minute

// Verify implements txn.Target.
func (e *Edit) Verify(ctx context.Context, d txn.Direction) error {
	interruptsKubelet := (e.restartsKubelet() || e.restartsRuntime()) && e.before[kubelet].ok()
	if d == txn.Forward && interruptsKubelet {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, maxKubeletOutage)
		defer cancel()
	}
	err := e.kind.verify(ctx, d)
	// Either a failed undo has put the edit back, or the undo may have brought the API server back.
	if e.storage.isStored && (d == txn.Forward || e.storage.isBehind) {
		if err := e.followUndo(ctx, d); err != nil && e.node.Note != nil {
			e.node.Note("%v", err)
		}
	}
	return err
}

// Hold implements txn.Holder.
func (e *Edit) Hold(ctx context.Context, d txn.Direction) error {
	v := e.observe(ctx, d)
	check := e.newHazardCheck(d)
	refusal := e.kind.checkStart(v, d)
	if refusal == nil && e.readersAreHealthy(v) { // the use may have grown into a raised limit
		_, refusal = check.checkLimits(ctx)
	}
	if refusal == nil {
		refusal = check.checkWayBack(ctx)
	}
	switch {
	case refusal == nil:
		return e.kind.hold(ctx, v, d)
	case d == txn.Back:
		return fmt.Errorf("%w; end this edit with --keep, and correct the file with another", refusal)
	}
	return refusal
}

// WhyFinal implements txn.Finalizer.
func (e *Edit) WhyFinal() string { return e.kind.whyFinal() }

// Reminder says what the operator must still do for the edit to last, or returns "".
func (e *Edit) Reminder() string { return e.kind.reminder() }

func (e *Edit) restartsKubelet() bool { return slices.Contains(e.kind.restarts(e.before), kubelet) }

func (e *Edit) restartsRuntime() bool { return slices.Contains(e.kind.restarts(e.before), runtime) }

func (e *Edit) wasHealthy(name string) bool { return slices.Contains(e.healthy, name) }

func (e *Edit) readersAreHealthy(v view) bool {
	return !slices.ContainsFunc(e.kind.readers(v), func(name string) bool { return !v[name].ok() })
}

func prefixed(prefix, s string) string {
	if s == "" {
		return ""
	}
	return prefix + s
}
