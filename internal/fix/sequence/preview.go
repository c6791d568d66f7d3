package sequence

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A Preview is what a step would do now.
type Preview struct {
	// Step is the index in the record.
	Step int
	// Text is what its commands print in a dry run.
	Text string
	// Shown has the previews within that text, one for each node. Printed has the rest of it.
	Shown   []txn.Shown
	Printed string
	// IsUnneeded says that there is nothing to change.
	IsUnneeded bool
	// Restores says that the text is about taking back an interrupted attempt, which comes before the step is repeated.
	Restores bool
	// Obstacle is why the step would be refused now. An earlier step may remove it.
	Obstacle error
}

// ErrNothingToChange says that every step of a new plan is unneeded.
var ErrNothingToChange = errors.New("the plan would change nothing")

var errEditMissing = errors.New("its edit is in no journal that this run can read")

var errPauseEnded = errors.New("its pause of the owner is no longer in force, so the owner would revert the edit; the problem needs a new plan")

// Preview runs the remaining steps as dry runs. It fails if the first one that is needed would be refused, or if a pause
// that the plan has made has ended. That pause is not repeated, because the settings that it has saved may be outdated.
func (r *Runner) Preview(ctx context.Context, record *Record) ([]Preview, error) {
	var previews []Preview
	r.unseen = map[int]bool{}
	for i, step := range record.Steps {
		if step.State == Done && ownerchain.IsPause(step.Fix.Action) {
			if again := r.dryRun(ctx, i, step, singleChanges(step.Next())); !again.IsUnneeded {
				return nil, &StepError{Step: i, Result: Refused, Err: cmp.Or(again.Obstacle, errPauseEnded)}
			}
		}
		if step.State == Done {
			continue
		}
		preview := r.dryRun(ctx, i, step, step.undoFixes(edit.Unfinished))
		if preview.IsUnneeded {
			preview = r.dryRun(ctx, i, step, []command.Fix{step.Next()})
		} else {
			preview.Restores = true
		}
		r.unseen[i] = preview.Text == "" || preview.Restores
		previews = append(previews, preview)
	}
	needed, err := firstNeeded(slices.DeleteFunc(slices.Clone(previews), func(p Preview) bool {
		return p.Obstacle == nil && ownerchain.IsPause(record.Steps[p.Step].Fix.Action) // it removes no obstacle, and repairs nothing
	}))
	if err == nil && !needed && !record.HasStarted() {
		return nil, ErrNothingToChange
	}
	return previews, errors.Join(err, context.Cause(ctx))
}

// singleChanges splits the edit of an object. The engine refuses an edit of several changes as soon as one is in force,
// which says nothing about the others.
func singleChanges(fix command.Fix) (fixes []command.Fix) {
	object := *fix.Action.(*edit.Object)
	for _, change := range object.Changes {
		single := object
		single.Changes, fix.Action = []edit.Change{change}, &single
		fixes = append(fixes, fix)
	}
	return fixes
}

// PreviewUndo is Preview for [Runner.Undo].
func (r *Runner) PreviewUndo(ctx context.Context, record *Record) ([]Preview, error) {
	var previews []Preview
	for i := len(record.Steps) - 1; i >= 0; i-- {
		step := record.Steps[i]
		if !step.needsUndo() {
			continue
		}
		preview := r.dryRun(ctx, i, step, step.undoFixes(edit.InEffect))
		if preview.IsUnneeded && step.HasChanged {
			preview = Preview{Step: i, Obstacle: errEditMissing}
		}
		if preview.Obstacle != nil && ownerchain.IsPause(step.Fix.Action) { // the undo would stop there, with the fault restored
			return nil, preview.Obstacle
		}
		previews = append(previews, preview)
	}
	_, err := firstNeeded(previews)
	return previews, errors.Join(err, context.Cause(ctx))
}

func firstNeeded(previews []Preview) (found bool, obstacle error) {
	for _, p := range previews {
		if !p.IsUnneeded {
			return true, p.Obstacle
		}
	}
	return false, nil
}

// dryRun stops at the first command that would change something, because the others depend on that.
func (r *Runner) dryRun(ctx context.Context, i int, step Step, fixes []command.Fix) Preview {
	for _, fix := range fixes {
		p := &previewer{consent: consent{}}
		result, err := r.Engine(ctx, Call{Fix: fix, DryRun: true, Stdout: p, Operator: p})
		if result = step.judge(result); !result.isSuccess() {
			return Preview{Step: i, Obstacle: err}
		}
		if result == Changed {
			if r.confirmed == nil {
				r.confirmed = map[int]consent{}
			}
			r.confirmed[i] = p.consent
			return Preview{Step: i, Text: p.whole.String(), Shown: p.shown, Printed: p.printed.String()}
		}
	}
	return Preview{Step: i, IsUnneeded: true}
}
