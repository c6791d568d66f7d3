// Package txn runs an edit as a transaction: preview, confirm, journal, apply, verify, and restore on failure.
//
// Standard error names each stage as "ktriage: edit ID: STAGE:": saved, applied, verifying, and after a failure
// restoring and restored. A brief runner leaves the ID and the journal out.
package txn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A Direction says which content a target is to get.
type Direction bool

// The directions.
const (
	Forward Direction = true  // the new content
	Back    Direction = false // the saved content
)

// A State says which content a target has.
type State int

// The states.
const (
	Changed State = iota // by someone else: neither the saved nor the new content
	Before
	After
	Partly // some items are written
)

// A Target is what one journal entry edits. It may update the entry, which is saved before Write and after it.
type Target interface {
	// State reads the target. A target that was opened for an undo keeps what it finds as its new content.
	State(context.Context) (State, error)
	// Preview changes nothing, and returns an error if the change is not safe now. It is called again after the question.
	Preview(context.Context, Direction) (Preview, error)
	// Write fails with ErrChanged, and writes nothing, if someone else has changed the target. Going back, it accepts
	// a target that has the saved content already.
	Write(context.Context, Direction) error
	// Verify waits, at most until the context ends, for the written content to take effect with nothing getting worse.
	// Going back, it expects no more than worked before the edit. Its error says what was still wrong.
	Verify(context.Context, Direction) error
}

// A Holder is a Target on which an automatic restore can do more harm than the failed edit.
type Holder interface {
	// Hold returns why the target must stay as it is, and not be written in a direction without the operator.
	Hold(context.Context, Direction) error
}

// An UndoLimiter is a Target whose previous content may not bring its previous state back.
type UndoLimiter interface {
	// UndoLimit says what an undo of the applied edit cannot do. It is empty for a reversible edit.
	UndoLimit(context.Context) string
}

// A Finalizer is a Target that refuses every undo of some edits.
type Finalizer interface {
	// WhyFinal says why the edit cannot be undone. It is empty if it can be.
	WhyFinal() string
}

func whyFinal(t Target) string {
	if final, ok := t.(Finalizer); ok {
		return final.WhyFinal()
	}
	return ""
}

// A Rescue is a Target whose previous content may be beyond use, as expired certificates are.
type Rescue interface {
	// IsRescue reports whether it is, and whether all that the edit restarts was down at the latest preview.
	IsRescue() bool
	// HasBrokenNothing reports whether all that worked before the write still works.
	HasBrokenNothing(context.Context) bool
}

func isRescue(t Target) bool {
	rescue, ok := t.(Rescue)
	return ok && rescue.IsRescue()
}

// keepRescue turns the failed verification of a rescue into [NotVerified], because a restore could only continue the outage.
func keepRescue(ctx context.Context, t Target, err error) error {
	if err == nil || !isRescue(t) || errors.Is(err, ErrChanged) || errors.As(err, new(*NotVerified)) {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	if !t.(Rescue).HasBrokenNothing(ctx) {
		return err
	}
	return &NotVerified{Reasons: []string{err.Error()}}
}

// A Replica is a Target that exists on several nodes, which normally take turns.
type Replica interface {
	// MayRunTogether reports whether the edit need not wait for its turn, provided that this is so on every node.
	MayRunTogether() bool
}

func mayRunTogether(t Target) bool {
	replica, ok := t.(Replica)
	return ok && replica.MayRunTogether()
}

// An Exerciser is a Target that is verified by making the cluster do work, before and after a write.
type Exerciser interface {
	// Baseline finds out what works before a write. It may create temporary objects, so it follows the confirmation.
	Baseline(context.Context, Direction)
	// Exercised describes what the last Verify saw work.
	Exercised() []string
}

// A Preview is what the operator confirms.
type Preview struct {
	Diff  string   // from Diff; empty if nothing would change
	Notes []string // what restarts, and warnings
	// Details follow the notes, unless the runner is brief. They describe no risk.
	Details []string
	// TestObjects are created and deleted to verify the edit.
	TestObjects canary.Footprint
	// Changes says that there is a change even if Diff is empty.
	Changes bool
	Binding Binding
}

// Errors that leave the target as it was.
var (
	ErrNoChange     = errors.New("the edit would change nothing")
	ErrAbsent       = errors.New("does not exist")
	ErrChanged      = errors.New("changed by someone else since it was read")
	ErrNotConfirmed = errors.New("not confirmed: nothing was changed")
)

// ErrPartNoChange is ErrNoChange for one of an edit's several changes. The others may still be needed.
var ErrPartNoChange = fmt.Errorf("%w", ErrNoChange)

// A Failure is an error after the target was written to. Every other error has changed nothing.
type Failure struct {
	error
	Restored bool
	// Obstacle is that of a [Blocked] verification, and otherwise empty. The same edit would fail on it again.
	Obstacle string
}

func newFailure(err error, restored bool) *Failure {
	failure := &Failure{error: err, Restored: restored}
	if blocked, ok := errors.AsType[*Blocked](err); ok {
		failure.Obstacle = blocked.Obstacle
	}
	return failure
}

func (f *Failure) Unwrap() error { return f.error }

// Failed returns a Failure that was not restored.
func Failed(err error) error { return newFailure(err, false) }

// Blocked is returned by Verify for an error that no wait can end, such as an image that a node may not pull.
type Blocked struct {
	// Obstacle is one clause that names the pod and the reason. What it quotes from the cluster is masked.
	Obstacle string
}

func (b *Blocked) Error() string { return b.Obstacle }

// NotVerified is returned by Verify if nothing was seen to get worse, but something that the edit can break was not seen
// to work. The edit is kept.
type NotVerified struct {
	Reasons []string
	// IsOnlyUntested says that there was no trouble, and that ktriage merely has no test for this kind of change.
	IsOnlyUntested bool
}

func (n *NotVerified) Error() string { return strings.Join(n.Reasons, "; ") }

// DefaultTimeout covers the kubelet's 20s between reads of its manifests, a pod's 30s grace period and a slow start.
const DefaultTimeout = 3 * time.Minute

// writeTimeout exceeds the 90s that systemd gives a service to stop.
const writeTimeout = 2 * time.Minute

// A Gate has the cluster's halt switch and its lock.
type Gate interface {
	CheckHalt(context.Context) error
	Lock(context.Context) error
}

// A Runner runs the transactions of one journal.
type Runner struct {
	Gate    Gate // may be nil
	Console console.Console
	Journal journal.Dir
	// Show gets the preview. If it is nil, the preview is printed.
	Show func(Shown) error
	// Confirm asks the operator. Nil stands for yes.
	Confirm func(context.Context) bool
	DryRun  bool
	// Brief leaves out what a plan says for all its steps: that one has succeeded, how it was tested, and how to undo it.
	Brief   bool
	Timeout time.Duration // of each verification
	// UndoFlags are appended to printed undo commands, as " --ssh=cp-1".
	UndoFlags string
	// OnVerified, if set, is called when an edit or undo has been verified, and OnUnverified when it is kept without that.
	OnVerified, OnUnverified func()
	// OnOutage, if set, is called after the dry run or the end of an edit of something that did not work before it.
	// It is not called if the edit has lost anything.
	OnOutage func()
	// IsTogether, if set, reports whether the confirmation was for all replicas at once, because all were down.
	IsTogether func() bool
	// ObeysHold makes Undo refuse what the edit's own rollback would leave to the operator. A plan that resumes sets it.
	ObeysHold bool
	// ID, if set, is that of the next edit. A plan chooses it beforehand, so that it finds the edit after a crash.
	ID string
}

// Run makes the edit that e describes with its Kind, Target, Scope, Items and Data.
func (r Runner) Run(ctx context.Context, e *journal.Entry, t Target) error {
	if err := r.Admit(e); err != nil {
		return err
	}
	e.ID = cmp.Or(r.ID, r.Journal.NewID())
	if _, err := os.Lstat(r.Journal.File(e.ID)); err == nil {
		return fmt.Errorf("there is an edit with the ID %s already", e.ID)
	}
	unlock, err := r.agree(ctx, e, t, Forward)
	if unlock == nil {
		return err
	}
	defer unlock()
	if err := r.Admit(e); err != nil {
		return err
	}
	ctx, release := r.guard(ctx)
	defer release()
	e.Created = r.Console.Now().UTC()
	if err := r.mark(e, journal.Applying); err != nil {
		return err
	}
	if !r.Brief {
		r.stage(e, "saved", "the previous content is in "+r.Journal.File(e.ID))
	}
	if err = context.Cause(ctx); err == nil {
		err = write(ctx, t, Forward)
	}
	if err != nil && (errors.Is(err, ErrChanged) || untouched(ctx, t)) {
		return errors.Join(fmt.Errorf("%s was not edited: %w", e.Target, err), os.Remove(r.Journal.File(e.ID)))
	}
	if err == nil {
		r.stage(e, "applied", e.Target)
		err = r.mark(e, journal.Verifying)
	}
	if err == nil {
		interruption := "Ctrl-C restores, unless a restore is unsafe by then"
		if whyFinal(t) != "" || isRescue(t) {
			interruption = "Ctrl-C only ends the verification"
		}
		r.stage(e, "verifying", fmt.Sprintf("for up to %s; %s", r.timeout(), interruption))
		err = keepRescue(ctx, t, r.verify(ctx, t, Forward))
	}
	unverified, _ := errors.AsType[*NotVerified](err)
	var lost string
	if err == nil || unverified != nil {
		lost = losses(ctx, t)
		unverified = unverified.withLosses(lost)
		e.Unverified = unverified != nil
		err = r.mark(e, journal.Done)
	}
	if err != nil {
		cause := fmt.Errorf("the edit of %s failed: %w", e.Target, err)
		if why := hold(ctx, t, Back); why != nil {
			hint := r.endHint(e)
			if whyFinal(t) != "" {
				hint = "end it with " + r.undoCommand(e) + " --keep"
			}
			return Failed(usererr.Hint(fmt.Errorf("%w\nthe edit stays unfinished, and was NOT restored: %w%s", cause, why, losses(ctx, t)), hint))
		}
		return r.revert(ctx, e, t, Back, journal.Restored, cause)
	}
	outcome := "verified"
	if unverified != nil {
		outcome = "applied"
	}
	if lost == "" {
		r.noteOutage(t)
	}
	r.printOutcome(e, t, outcome, unverified, lost)
	r.printUndo(ctx, e, t)
	return nil
}

// An Outage is a [Target] that knows whether it worked before the edit.
type Outage interface{ WasDown() bool }

func (r Runner) noteOutage(t Target) {
	if outage, ok := t.(Outage); ok && r.OnOutage != nil && outage.WasDown() {
		r.OnOutage()
	}
}

// printUndo prints the undo command, after what it cannot do.
func (r Runner) printUndo(ctx context.Context, e *journal.Entry, t Target) {
	if why := whyFinal(t); why != "" {
		fmt.Fprintf(r.Console.Stdout, "it cannot be undone: %s\n", clean(why))
		return
	}
	var limit string
	if limiter, ok := t.(UndoLimiter); ok {
		limit = clean(limiter.UndoLimit(ctx))
	}
	switch undo := r.Console.Rename(r.undoCommand(e)); {
	case r.Brief && limit != "":
		fmt.Fprintln(r.Console.Stdout, limit)
	case limit != "":
		fmt.Fprintf(r.Console.Stdout, "%s\nto try an undo anyway: %s\n", limit, undo)
	case !r.Brief:
		fmt.Fprintf(r.Console.Stdout, "to undo it: %s\n", undo)
	}
}

// printOutcome reports an edit or undo that is kept, with what was and was not seen to work.
func (r Runner) printOutcome(e *journal.Entry, t Target, outcome string, unverified *NotVerified, lost string) {
	if unverified != nil {
		outcome += ", but not verified:"
		separator := " "
		if len(unverified.Reasons) > 1 {
			separator = "\n  - "
		}
		for _, reason := range unverified.Reasons {
			outcome += separator + clean(reason)
		}
		if r.OnUnverified != nil {
			r.OnUnverified()
		}
	} else if r.OnVerified != nil {
		r.OnVerified()
	}
	if r.Brief {
		if lost != "" || (unverified != nil && !unverified.IsOnlyUntested) {
			fmt.Fprintf(r.Console.Stdout, "the edit of %s is %s%s\n", clean(e.Target), outcome, lost)
		}
		return
	}
	r.Console.Done(fmt.Sprintf("edit %s of %s is %s%s", e.ID, clean(e.Target), outcome, lost))
	if x, ok := t.(Exerciser); ok && len(x.Exercised()) > 0 {
		fmt.Fprintf(r.Console.Stdout, "seen to work: %s\n", strings.Join(x.Exercised(), ", "))
	}
}

// Admit refuses an edit of a target that has an unfinished one. Run calls it too.
func (r Runner) Admit(e *journal.Entry) error {
	all, _ := r.Journal.Entries() // undo and doctor report an unreadable entry
	for _, old := range all {
		switch {
		case old.Running:
			return fmt.Errorf("another edit (%s, of %s) is running", old.ID, old.Target)
		case old.Stage.Unfinished() && old.Target == e.Target && old.Scope == e.Scope:
			return usererr.Hint(fmt.Errorf("edit %s of %s is unfinished", old.ID, old.Target), r.endHint(old))
		}
	}
	return nil
}

// IsUnverified reports whether the newest edit of a target that is still in effect was kept without being verified.
func (r Runner) IsUnverified(target string) (unverified bool) {
	all, _ := r.Journal.Entries() // undo and doctor report an unreadable entry
	for _, e := range all {
		if e.Target == target && e.Stage.InEffect() {
			unverified = e.Unverified || e.Stage == journal.Kept
		}
	}
	return unverified
}

// agree shows the preview, asks and locks the journal. Without unlock, the transaction ends here.
func (r Runner) agree(ctx context.Context, e *journal.Entry, t Target, d Direction) (unlock func(), err error) {
	p, err := t.Preview(ctx, d)
	if err != nil {
		return nil, err
	}
	if p.Diff == "" && !p.Changes && d == Forward {
		return nil, fmt.Errorf("%s: %w", e.Target, ErrNoChange)
	}
	if err := r.checkHalt(ctx, d); err != nil {
		return nil, err
	}
	if r.DryRun && d == Forward {
		r.noteOutage(t)
	}
	if !r.Brief {
		p.Notes = slices.Concat(p.Notes, p.Details)
	}
	var text string
	for _, n := range p.Notes {
		for line := range strings.SplitSeq(n, "\n") {
			text += clean(line) + "\n"
		}
	}
	wasRescue := d == Forward && isRescue(t)
	shown := Shown{Diff: p.Diff, Text: text, TestObjects: p.TestObjects, Binding: p.Binding, MayRunTogether: d == Forward && mayRunTogether(t)}
	if err := r.show(shown); err != nil || r.DryRun {
		return nil, err
	}
	if err := r.confirm(ctx, d); err != nil {
		return nil, err
	}
	exerciser, exercises := t.(Exerciser)
	if exercises {
		// The canary outlives SIGHUP to clean up. Without its results, nothing could roll the edit back.
		guarded, release := r.guard(ctx)
		exerciser.Baseline(guarded, d)
		interruption := context.Cause(guarded)
		if release(); interruption != nil {
			return nil, fmt.Errorf("interrupted, and nothing was changed: %w", interruption)
		}
	}
	if r.Confirm != nil || exercises { // time has passed
		if _, err := t.Preview(ctx, d); err != nil {
			return nil, err
		}
	}
	hasRecovered := r.IsTogether != nil && r.IsTogether() && !mayRunTogether(t)
	if hasRecovered || (wasRescue && !isRescue(t)) { // the other replicas or etcd members may be restarting at this moment
		return nil, errors.New("a component has recovered since the preview, so nothing was changed")
	}
	return r.Journal.Lock(e.ID)
}

func (r Runner) show(preview Shown) error {
	if r.Show == nil {
		return Terminal{&r.Console}.Show(preview)
	}
	return r.Show(preview)
}

// checkHalt lets an operator take a change back while repairs are halted. The restore with which a plan resumes is halted.
func (r Runner) checkHalt(ctx context.Context, d Direction) error {
	if r.Gate == nil || (d == Back && !r.ObeysHold) {
		return nil
	}
	return r.Gate.CheckHalt(ctx)
}

// confirm asks, and then takes the cluster's lock. The caller of the Runner gives that back.
func (r Runner) confirm(ctx context.Context, d Direction) error {
	if r.Confirm != nil {
		if !r.Confirm(ctx) {
			return ErrNotConfirmed
		}
		if err := r.checkHalt(ctx, d); err != nil {
			return err
		}
	}
	if r.Gate == nil {
		return nil
	}
	return r.Gate.Lock(ctx)
}

// revert takes the target back to where the transaction found it, whatever has ended ctx.
func (r Runner) revert(ctx context.Context, e *journal.Entry, t Target, d Direction, end journal.Stage, cause error) error {
	content, state := "the previous content", "the previous state"
	if d == Forward {
		content, state = "the edited content", "the state before the undo"
	}
	r.stage(e, "restoring", cause.Error())
	_ = r.mark(e, journal.Restoring) // a full disk must not prevent the restore
	if err := write(ctx, t, d); err != nil {
		return Failed(usererr.Hint(fmt.Errorf("%w\n%s was NOT restored: %w%s", cause, content, err, losses(ctx, t)), r.endHint(e)))
	}
	r.stage(e, "restored", "waiting for "+state)
	wait, stop := interruptible(ctx)
	defer stop()
	outcome := content + " was restored, and " + state + " is back"
	err := r.verify(wait, t, d)
	lost := losses(ctx, t)
	if unverified, ok := errors.AsType[*NotVerified](err); ok {
		outcome = content + " was restored, but not verified: " + unverified.Error()
	} else if err != nil {
		outcome = content + " was restored, but " + state + " is not back: " + err.Error()
	} else if lost != "" {
		outcome = content + " was restored, but that could not bring everything back"
	}
	return newFailure(errors.Join(fmt.Errorf("%w\n%s%s", cause, outcome, lost), r.mark(e, end)), true)
}

func hold(ctx context.Context, t Target, d Direction) error {
	h, ok := t.(Holder)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	return h.Hold(ctx, d)
}

// write is not interrupted: its outcome would be unknown.
func write(ctx context.Context, t Target, d Direction) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	return t.Write(ctx, d)
}

func untouched(ctx context.Context, t Target) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	s, err := t.State(ctx)
	return err == nil && s == Before
}

func (r Runner) verify(ctx context.Context, t Target, d Direction) error {
	limited, cancel := context.WithTimeout(ctx, r.timeout())
	defer cancel()
	err := t.Verify(limited, d)
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("interrupted (%w)", context.Cause(ctx))
	case err != nil && limited.Err() != nil:
		return fmt.Errorf("after %s, %w", r.timeout(), err)
	}
	return err
}

func (r Runner) timeout() time.Duration { return cmp.Or(r.Timeout, DefaultTimeout) }

func (r Runner) mark(e *journal.Entry, s journal.Stage) error {
	e.Stage = s
	if err := r.Journal.Save(e); err != nil {
		return fmt.Errorf("write the journal: %w", err)
	}
	return nil
}

func (r Runner) stage(e *journal.Entry, name, detail string) {
	if r.Brief {
		r.Console.Passing("%s: %s", name, detail)
	} else {
		r.Console.Passing("edit %s: %s: %s", e.ID, name, detail)
	}
}

func (r Runner) undoCommand(e *journal.Entry) string { return "ktriage fix undo " + e.ID + r.UndoFlags }

func (r Runner) endHint(e *journal.Entry) string {
	return "restore the previous content with " + r.undoCommand(e) + ", or add --keep to leave things as they are"
}
