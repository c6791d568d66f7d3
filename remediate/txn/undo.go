package txn

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// Undo restores what an edit replaced. If that breaks what worked before the edit, a finished edit is put back,
// unless the target holds.
func (r Runner) Undo(ctx context.Context, e *journal.Entry, t Target) error {
	if err := r.current(e); err != nil {
		return err
	}
	was := e.Stage
	if !was.Unfinished() {
		if err := r.Admit(e); err != nil {
			return err
		}
	}
	switch s, err := t.State(ctx); {
	case err != nil:
		return err
	case s == Changed && was.Unfinished():
		return usererr.Hint(fmt.Errorf("%s has changed since edit %s", e.Target, e.ID),
			"to end the edit and leave it as it is: "+r.undoCommand(e)+" --keep")
	case s != After && !was.Unfinished():
		return usererr.Hint(fmt.Errorf("%s has changed since edit %s", e.Target, e.ID),
			"undo later edits first; the previous content is in "+r.Journal.File(e.ID)+", base64-encoded")
	}
	if err := r.checkHold(ctx, e, t); err != nil {
		return err
	}
	unlock, err := r.agree(ctx, e, t, Back)
	if err != nil && was.Unfinished() && !errors.Is(err, ErrNotConfirmed) {
		return fmt.Errorf("%w\nto end the edit and leave it as it is: %s --keep", err, r.undoCommand(e))
	} else if unlock == nil {
		return err
	}
	defer unlock()
	if err := r.current(e); err != nil {
		return err
	}
	ctx, release := r.guard(ctx)
	defer release()
	if err := r.mark(e, journal.Restoring); err != nil {
		return err
	}
	r.stage(e, "restoring", e.Target)
	if err = write(ctx, t, Back); errors.Is(err, ErrChanged) {
		return errors.Join(fmt.Errorf("%s was not restored: %w", e.Target, err), r.mark(e, was))
	} else if err != nil {
		return Failed(usererr.Hint(fmt.Errorf("%s was NOT restored: %w", e.Target, err), r.endHint(e)))
	}
	r.stage(e, "restored", "waiting for the state before the edit")
	err = r.verify(ctx, t, Back)
	unverified, kept := errors.AsType[*NotVerified](err)
	if kept {
		err = nil
	}
	if err != nil && ctx.Err() == nil && !was.Unfinished() {
		cause := fmt.Errorf("the undo of edit %s failed: %w", e.ID, err)
		if why := hold(ctx, t, Forward); why != nil {
			held := fmt.Errorf("%w\nthe undo stays in place, and the edit was NOT put back: %w%s", cause, why, losses(ctx, t))
			return newFailure(usererr.Hint(errors.Join(held, r.mark(e, journal.Undone)),
				"to get the edit back once that is safe, repeat the ktriage fix command that made it"), true)
		}
		return r.revert(ctx, e, t, Forward, was, cause)
	}
	if err = errors.Join(err, r.mark(e, journal.Undone)); err != nil {
		return newFailure(fmt.Errorf("the previous content of %s was restored, but not verified: %w%s", e.Target, err, losses(ctx, t)), true)
	}
	lost := losses(ctx, t)
	r.printOutcome(e, t, "undone", unverified.withLosses(lost), lost)
	return nil
}

// checkHold applies ObeysHold to an edit that has written something.
func (r Runner) checkHold(ctx context.Context, e *journal.Entry, t Target) error {
	if !r.ObeysHold || whyFinal(t) != "" || untouched(ctx, t) {
		return nil
	}
	_, _ = t.Preview(ctx, Back) // it observes what Hold compares, and Undo reports its error
	if why := hold(ctx, t, Back); why != nil {
		return usererr.Hint(fmt.Errorf("edit %s is not restored automatically: %w", e.ID, why), r.endHint(e))
	}
	return nil
}

// Keep ends an unfinished edit and leaves its target as it is.
func (r Runner) Keep(e *journal.Entry) error {
	if !e.Stage.Unfinished() {
		return fmt.Errorf("edit %s is not unfinished: it is %s", e.ID, e.Stage)
	}
	if r.DryRun {
		fmt.Fprintf(r.Console.Stdout, "would end edit %s and leave %s as it is\n", e.ID, clean(e.Target))
		return nil
	}
	unlock, err := r.Journal.Lock(e.ID)
	if err != nil {
		return err
	}
	defer unlock()
	if err := r.current(e); err != nil {
		return err
	}
	if err := r.mark(e, journal.Kept); err != nil {
		return err
	}
	r.Console.Done(fmt.Sprintf("edit %s is ended; %s stays as it is, unverified", e.ID, clean(e.Target)))
	if unit := unitOf(e); unit != "" {
		fmt.Fprintf(r.Console.Stdout, "the service may still use the previous content; to load the present one, run on its node:\n"+
			"  systemctl daemon-reload && systemctl restart %s\n", clean(unit))
	}
	return nil
}

// unitOf returns the systemd service whose files an entry edits, or "".
func unitOf(e *journal.Entry) string {
	var data struct {
		Unit string `json:"unit"`
	}
	_ = json.Unmarshal(e.Data, &data) // other edits have no unit
	return data.Unit
}

// current refuses an entry that is running or undone, or that another process has ended since it was read.
func (r Runner) current(e *journal.Entry) error {
	all, _ := r.Journal.Entries()
	switch {
	case e.Running:
		return fmt.Errorf("edit %s is still running", e.ID)
	case !e.Stage.InEffect():
		return fmt.Errorf("edit %s is already %s", e.ID, e.Stage)
	case !slices.ContainsFunc(all, func(x *journal.Entry) bool { return x.ID == e.ID && x.Stage == e.Stage }):
		return fmt.Errorf("edit %s was ended by another process", e.ID)
	}
	return nil
}
