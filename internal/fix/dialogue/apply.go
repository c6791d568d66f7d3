package dialogue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// applyRepair previews, confirms and applies the plan of a repair. The outcome is zero if nothing was changed.
func (l *Loop) applyRepair(ctx context.Context, p report.Problem, repair report.Repair) (proof.Result, error) {
	record := &sequence.Record{
		ID:      l.Store.NewID(),
		Created: l.Console.Now().UTC(),
		Cluster: l.diagnosedCluster,
		Plan:    repair.Plan.ID,
		Problem: proof.OfRepair(l.latest, p, repair),
		Steps:   sequence.StepsOf(repair, l.latest.Cluster.ID),
		ByHand:  repair.ByHand(),
	}
	state := stateOf(p)
	l.markTried(record.Plan, state)
	if err := l.refuseRepeat(record, state); err != nil {
		return proof.Result{}, err
	}
	if err := l.weighUnproven(repair); err != nil {
		return proof.Result{}, err
	}
	if err := l.allowRoute(ctx, record.Route(), repair.Plan.Command); err != nil {
		return proof.Result{}, err
	}
	runner := l.newRunner()
	if confirmed, err := l.confirm(ctx, runner, record, neededBefore(p, repair)); !confirmed {
		return proof.Result{}, err
	}
	unlock, err := l.Store.Lock(record.ID)
	if err != nil {
		return proof.Result{}, fmt.Errorf("start the plan: %w", err)
	}
	defer unlock()
	return l.carryOut(ctx, runner, record, l.verificationView(p))
}

// neededBefore returns the preparations of a plan. The looks among them matter only if the operator has something to weigh.
func neededBefore(p report.Problem, repair report.Repair) []report.Remedy {
	needsWeighing := func(step report.Remedy) bool { return step.Decision || step.Unproven || step.Risk == checks.Dangerous }
	if slices.ContainsFunc(repair.Planned(), needsWeighing) {
		return preparations(p)
	}
	return slices.DeleteFunc(slices.Clone(preparations(p)), isMereLook)
}

// isMereLook reports whether a step only reads, and no other step depends on what it shows.
func isMereLook(step report.Remedy) bool {
	decides := step.Parts == nil || step.Parts.Decides || step.Parts.If != "" || step.Parts.Rerun
	return step.Role == checks.Inspect && step.Risk == checks.ReadOnly && step.Command != "" && !decides
}

// weighUnproven leaves a plan with an unproven revert to a person, and tells them what is in doubt.
func (l *Loop) weighUnproven(repair report.Repair) error {
	switch {
	case !slices.ContainsFunc(repair.Planned(), func(step report.Remedy) bool { return step.Unproven }):
	case l.Yes && !l.AllowUnproven:
		return usererr.Hint(errors.New("nothing was changed: "+edit.UnprovenDoubt), edit.UnprovenHint)
	default:
		l.draw(func(s *layout.Screen) { s.Row("Note", layout.Capitalize(edit.UnprovenDoubt)+".") })
	}
	return nil
}

// confirm shows the preview of a plan's remaining steps, and asks once. A dry run is not confirmed, and has no error.
func (l *Loop) confirm(ctx context.Context, runner *sequence.Runner, record *sequence.Record, first []report.Remedy) (bool, error) {
	if err := runner.CheckCluster(record); err != nil {
		return false, err
	}
	l.Console.ProgressNote("previewing the plan")
	previews, err := runner.Preview(ctx, record)
	l.Console.EraseProgress()
	if err != nil {
		return false, fmt.Errorf("the plan is refused, and nothing was changed: %w", err)
	}
	if l.JSON {
		return false, l.writePlan(record, previews)
	}
	l.drawWholePreviews(record, previews)
	steps := l.stepsOf(record, previews)
	for i := range steps {
		leaveOutNamedDeletion(&steps[i], record.Steps[previews[i].Step])
	}
	l.draw(func(s *layout.Screen) {
		fixview.ByHand(s, "First", first)
		fixview.Plan(s, steps, len(record.Steps))
		fixview.ByHand(s, "By hand", record.ByHand)
		var stages []canary.Stage
		if l.waitAfter(record) > 0 {
			stages = l.triedStages(record.Problem)
		}
		fixview.Tests(s, l.testObjects(previews), stages, l.View.Source.Probe.Namespace)
	})
	isDangerous := slices.ContainsFunc(steps, func(step fixview.Step) bool { return step.Risk == checks.Dangerous })
	return l.agree(ctx, "Continue?", isDangerous)
}

// agree asks the one question of a plan. A dangerous plan needs the whole word.
func (l *Loop) agree(ctx context.Context, question string, isDangerous bool) (bool, error) {
	switch {
	case l.DryRun:
		return false, nil
	case l.Yes, l.Console.Agree(ctx, l.clusterName(), question, isDangerous):
		return true, nil
	}
	return false, txn.ErrNotConfirmed
}

// waitAfter returns how long the proof of a plan is watched. It cannot pass before the operator has run the commands that are left.
func (l *Loop) waitAfter(record *sequence.Record) time.Duration {
	if slices.ContainsFunc(record.ByHand, func(step report.Remedy) bool { return step.Command != "" }) {
		return 0
	}
	return l.Wait
}

// carryOut applies the steps, and says whether the problem is gone. The caller holds the lock.
func (l *Loop) carryOut(ctx context.Context, runner *sequence.Runner, record *sequence.Record, view run.DoctorOptions) (proof.Result, error) {
	states := l.statesOf(record)
	record.Obstacle = "" // of an earlier attempt
	l.draw(func(*layout.Screen) {})
	wait := l.waitAfter(record)
	err := runner.Apply(ctx, record)
	stopped, _ := errors.AsType[*sequence.StepError](err)
	if err != nil {
		if stopped != nil && stopped.Result == sequence.Refused && !record.HasStarted() {
			record.Stage = sequence.Kept
			return proof.Result{}, errors.Join(fmt.Errorf("nothing was changed: %w", err), l.Store.Save(record))
		}
		l.printError(err)
		if failure, hasFailed := errors.AsType[*txn.Failure](err); hasFailed {
			record.Obstacle = failure.Obstacle
		}
		if !record.HasOnlyTidyingLeft() {
			wait = 0
		}
	}
	if now := l.Cluster(); record.IsFor(now) { // a step may have corrected the kubeconfig's server
		l.diagnosedCluster = now
	}
	earlier := l.latest
	x := record.Problem
	x.IsStopgap = x.IsStopgap && record.Stage == sequence.Applied
	w := l.newWatch(x, view)
	w.wasHeld = !l.changeBegan.IsZero() && l.Console.Now().Sub(l.changeBegan) >= heldTime
	if dependsOnPause(record) { // any check may show that the owner syncs all the same
		w.unaffected = nil
	}
	result := w.prove(ctx, wait)
	if result.Verdict == proof.Fixed && record.Stage != sequence.Applied && !record.HasOnlyTidyingLeft() {
		result.Verdict = proof.CannotTell
		result.Evidence = append([]string{"the problem is not reported now, but the plan has stopped before its end"}, result.Evidence...)
	}
	hasPassed := result.Verdict == proof.Fixed
	result = withReverts(result, record, l.latest)
	l.recordVerdict(record, result, states)
	l.draw(func(s *layout.Screen) {
		if ctx.Err() != nil && result.Verdict == proof.CannotTell {
			addInterruption(s, record, stopped)
		} else {
			fixview.Verdict(s, record.Problem, result, l.latest, l.Verbose)
		}
		if record.Obstacle != "" {
			s.Row("Obstacle", layout.Sentence("the plan cannot work, because "+record.Obstacle))
		}
		addSources(s, record)
		l.addSequel(s, record, result)
	})
	hasNotHelped := result.Verdict == proof.NotFixed && !result.IsCauseGone && len(record.ByHand) == 0
	if l.Interactive && hasNotHelped && record.CanUndo() && ctx.Err() == nil {
		l.offerUndo(ctx, record)
	}
	if hasPassed {
		l.succeed(ctx, success{proof: record.Problem, before: earlier, at: result.Repaired})
	}
	return result, nil
}
