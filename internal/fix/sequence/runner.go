package sequence

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// An Operator follows a plan while it runs.
type Operator interface {
	// Begin is called before a step, and End after one that has succeeded, with what its commands have printed.
	Begin(record *Record, step int)
	End(record *Record, step int, output string)
	// Show is called with the preview of a step that could not be previewed with the plan, and with what a step has
	// printed before a question or a failure.
	Show(text string)
	// Reconfirm asks again, because a step would do something that the plan's preview has not shown.
	Reconfirm(ctx context.Context, preview string, d Difference) bool
	// Decide asks whether to take a risk, such as going on after an edit that was not verified.
	Decide(ctx context.Context, question string) bool
}

// A Runner previews, applies and undoes plans. The caller must hold the lock of the Store for all but a preview.
type Runner struct {
	Engine   Engine
	Store    Store
	Operator Operator
	// Cluster returns what the flags select now. It changes if somebody switches the kubeconfig's context.
	Cluster func() Cluster
	// Unlock, if set, is called when a plan or its undo has ended. The steps hold the cluster's lock until then.
	Unlock func()
	// ContinueUnverified goes on to other nodes after an edit that was not verified, without a question.
	ContinueUnverified bool

	// confirmed has what the plan's preview has shown, by the index of the step. written has what the steps have changed since.
	confirmed map[int]consent
	written   consent
	// unseen has the indexes of the steps whose change the preview has not shown.
	unseen map[int]bool
}

// A StepError says why a plan has stopped at a step.
type StepError struct {
	Step   int
	Result Result
	Err    error
}

func (e *StepError) Error() string { return fmt.Sprintf("step %d: %v", e.Step+1, e.Err) }
func (e *StepError) Unwrap() error { return e.Err }

// Apply runs the steps that are not done, and stops at the first that is refused or fails. Earlier steps stay in effect.
// A step that was interrupted is restored and repeated, so that every edit that stays has been through its verification.
func (r *Runner) Apply(ctx context.Context, record *Record) error {
	defer r.unlock()
	record.Stage = Applying
	for i := range record.Steps {
		if record.Steps[i].State == Done {
			continue
		}
		if err := r.mayStart(ctx, record, i); err != nil {
			return &StepError{Step: i, Result: Refused, Err: err}
		}
		if result, err := r.applyStep(ctx, record, i); err != nil {
			switch {
			case errors.Is(err, errOutdated):
				record.Stage = Kept
			case result != Refused && ctx.Err() == nil:
				record.Stage = Failed
			}
			return &StepError{Step: i, Result: result, Err: errors.Join(err, r.Store.Save(record))}
		}
	}
	record.Stage = Applied
	return r.Store.Save(record)
}

func (r *Runner) unlock() {
	if r.Unlock != nil {
		r.Unlock()
	}
}

// CheckCluster refuses a plan that was made for another cluster than the selected one.
func (r *Runner) CheckCluster(record *Record) error {
	if now := r.Cluster(); !record.IsFor(now) {
		return fmt.Errorf("the plan is for %s, but %s is selected now", record.Cluster, now)
	}
	return nil
}

func (r *Runner) mayStart(ctx context.Context, record *Record, i int) error {
	if ctx.Err() != nil {
		return errors.New("interrupted")
	}
	if err := r.CheckCluster(record); err != nil {
		return err
	}
	if edit.OnlyHastens(record.Steps[i].Fix.Action) { // it breaks no replica
		return nil
	}
	return r.mayFollowUnverified(ctx, record, i, func(n int) bool {
		earlier := record.Steps[n]
		return n < i && earlier.Unverified && !(earlier.WasDown && r.isDown(ctx, record.Steps[i]))
	})
}

// isDown reports whether a step edits only what does not work. It then has no working replica to break.
func (r *Runner) isDown(ctx context.Context, step Step) (isDown bool) {
	p := &previewer{consent: consent{}}
	_, err := r.Engine(ctx, Call{Fix: step.Next(), DryRun: true, Stdout: p, Operator: p, OnOutage: func() { isDown = true }})
	return isDown && err == nil
}

// mayFollowUnverified asks before a step changes other nodes than one whose change was not verified.
func (r *Runner) mayFollowUnverified(ctx context.Context, record *Record, i int, isUnverified func(step int) bool) error {
	nodes := record.Steps[i].Remedy.Nodes
	for n, other := range record.Steps {
		isElsewhere := len(nodes) > 0 && len(other.Remedy.Nodes) > 0 && !slices.Equal(nodes, other.Remedy.Nodes)
		if !isElsewhere || !isUnverified(n) {
			continue
		}
		question := fmt.Sprintf("step %d is not verified; go on to %s all the same?", n+1, strings.Join(nodes, ", "))
		if !r.ContinueUnverified && !r.Operator.Decide(ctx, question) {
			return fmt.Errorf("step %d is not verified, so no other node was changed", n+1)
		}
		break
	}
	return nil
}

// errOutdated ends a plan. For example, the ID of a revert changes with each write of its object.
var errOutdated = errors.New("the interrupted attempt is taken back, and the step no longer fits; the problem needs a new plan")

func (r *Runner) applyStep(ctx context.Context, record *Record, i int) (Result, error) {
	step := &record.Steps[i]
	r.Operator.Begin(record, i)
	wasRestored := false
	for _, undo := range step.undoFixes(edit.Unfinished) {
		result, _, err := r.run(ctx, i, Call{Fix: undo})
		if !result.isSuccess() {
			return result, fmt.Errorf("restore what the interrupted attempt has left: %w", err)
		}
		wasRestored = wasRestored || result == Changed
	}
	if wasRestored {
		r.confirmed[i].reverse()
	}
	call := Call{Fix: step.Next(), IsUnseen: r.unseen[i]}
	if i+1 < len(record.Steps) {
		_, call.PrecedesObjectEdit = record.Steps[i+1].Fix.Action.(*edit.Object)
	}
	call.OnUnverified = func() { step.Unverified = true }
	step.WasDown = false
	call.OnOutage = func() { step.WasDown = true }
	call.OnRecipePlan = func(file string) error {
		step.RecipePlan = file
		return r.Store.Save(record)
	}
	if !step.IsRecipe() {
		call.EditID = record.nextEditID()
		step.EditIDs = append(step.EditIDs, call.EditID)
	}
	before := *step
	step.State = Started
	if err := r.Store.Save(record); err != nil {
		step.State = before.State
		return Refused, err
	}
	result, output, err := r.run(ctx, i, call)
	if result == Inapplicable && wasRestored {
		step.State = Reversed
		return Refused, errOutdated
	}
	if result == Restored || result == Stopped {
		r.Operator.Show(output)
	}
	switch result = before.judge(result); result {
	case Changed:
		step.HasChanged = true
	case Refused, Restored:
		step.State = before.State
		return result, err
	case Stopped:
		return result, err
	case Unneeded:
		output = "there was nothing left to change\n"
	}
	step.State = Done
	if err := r.Store.Save(record); err != nil {
		return Stopped, err
	}
	r.Operator.End(record, i, output)
	return result, nil
}

// Next returns what applies the step. It continues a recipe that has saved its plan. A recipe that was killed before that has changed nothing.
func (s Step) Next() command.Fix {
	recipe, isRecipe := s.Fix.Action.(*edit.Recipe)
	if _, err := os.Stat(s.RecipePlan); !isRecipe || s.State != Started || err != nil {
		return s.Fix.Fix
	}
	return command.Fix{Action: &edit.Resumption{File: s.RecipePlan, Access: recipe.Access}, Route: s.Fix.Route}
}

// Undo takes back the edits of a plan, the last one first. Recipes stay in effect. It can be repeated after an interruption.
func (r *Runner) Undo(ctx context.Context, record *Record) error {
	defer r.unlock()
	unverified := map[int]bool{}
	for i := len(record.Steps) - 1; i >= 0; i-- {
		if !record.Steps[i].needsUndo() {
			continue
		}
		if err := r.mayFollowUnverified(ctx, record, i, func(n int) bool { return unverified[n] }); err != nil {
			return &StepError{Step: i, Result: Refused, Err: err}
		}
		if result, err := r.undoStep(ctx, record, i, func() { unverified[i] = true }); err != nil {
			return &StepError{Step: i, Result: result, Err: err}
		}
	}
	record.Stage = Undone
	return r.Store.Save(record)
}

func (r *Runner) undoStep(ctx context.Context, record *Record, i int, onUnverified func()) (Result, error) {
	if ctx.Err() != nil {
		return Refused, errors.New("interrupted")
	}
	step := &record.Steps[i]
	if err := r.CheckCluster(record); err != nil {
		return Refused, err
	}
	record.Stage = Undoing
	if err := r.Store.Save(record); err != nil {
		return Refused, err
	}
	r.Operator.Begin(record, i)
	var outputs, undoneHere string
	for _, undo := range step.undos(edit.InEffect) {
		for _, fix := range step.places(undo) {
			if undo.ID == undoneHere && len(step.Remedy.Nodes) <= 1 { // no other node has it
				continue
			}
			switch result, output, err := r.run(ctx, i, Call{Fix: fix, OnUnverified: onUnverified}); {
			case result == Changed:
				undoneHere = undo.ID
				outputs += output
			case result == Unneeded:
			case undoneHere != "":
				return Stopped, err
			default:
				return result, err
			}
		}
	}
	if undoneHere == "" && step.HasChanged {
		return Refused, errEditMissing
	}
	step.State = Reversed
	if err := r.Store.Save(record); err != nil {
		return Stopped, err
	}
	r.Operator.End(record, i, outputs)
	return Changed, nil
}

// Keep ends a plan that has steps left, and its unfinished edit. It leaves the cluster as it is, and returns what the engine says.
// A node that cannot be reached keeps its edit unfinished, which ktriage doctor reports there.
func (r *Runner) Keep(ctx context.Context, record *Record) (outputs string, err error) {
	for i, step := range record.Steps {
		if step.State != Started && record.Stage != Undoing {
			continue
		}
		for _, undo := range step.undos(edit.Unfinished) {
			undo.Keep = true
			for _, fix := range step.places(undo) {
				switch result, output, err := r.run(ctx, i, Call{Fix: fix}); {
				case result == Changed:
					outputs += output
				case result == Unneeded:
				case fix.Route.SSH:
					outputs += fmt.Sprintf("edit %s may still be unfinished on a node: %v\n", undo.ID, err)
				default:
					return outputs, &StepError{Step: i, Result: result, Err: err}
				}
			}
		}
	}
	record.Stage = Kept
	return outputs, r.Store.Save(record)
}

// run returns what the command has printed, apart from its previews.
func (r *Runner) run(ctx context.Context, step int, call Call) (Result, string, error) {
	if r.written == nil {
		r.written = consent{}
	}
	_, isRecipe := call.Action.(*edit.Recipe)
	d := &deputy{runner: r, step: step, isUnseen: call.IsUnseen, isRecipe: isRecipe}
	call.Stdout = &d.output
	call.Operator = d
	result, err := r.Engine(ctx, call)
	return result, d.output.String(), err
}
