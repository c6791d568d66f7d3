package dialogue

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// Undo takes back the edits of a plan, by the routes that made them. An error after a change is a [txn.Failure].
func (l *Loop) Undo(ctx context.Context, record *sequence.Record) error {
	return l.undo(ctx, record, "Continue?")
}

// offerUndo follows a plan that has not helped.
func (l *Loop) offerUndo(ctx context.Context, record *sequence.Record) {
	l.draw(func(*layout.Screen) {})
	if !l.Console.Ask(ctx, "Show how to take the plan back?") {
		return
	}
	err := l.undo(ctx, record, "Take it back?")
	if errors.Is(err, txn.ErrNotConfirmed) {
		return
	}
	if err != nil {
		l.printError(err)
	}
	l.refresh(ctx)
}

func (l *Loop) undo(ctx context.Context, record *sequence.Record, question string) error {
	runner := l.newRunner()
	if err := l.checkUndoable(runner, record); err != nil {
		return err
	}
	l.Console.ProgressNote("previewing the undo")
	previews, err := runner.PreviewUndo(ctx, record)
	l.Console.EraseProgress()
	if err != nil {
		return l.withUndoHint(record, fmt.Errorf("the undo is refused, and nothing was changed: %w", err))
	}
	records, _ := l.Store.Records() // a journal that cannot be read must not prevent the undo of another
	l.drawWholePreviews(record, previews)
	l.draw(func(s *layout.Screen) {
		fixview.UndoPlan(s, l.stepsOf(record, previews), len(record.Steps))
		s.Row("Undo", "This takes back the edits of plan "+record.ID+", the last one first.",
			"The problem may return: "+record.Problem.Headline+".")
		for _, other := range plansUnderPausesOf(record, records) {
			s.Row("", "It also lifts the pause that protects plan "+other.ID+". That problem may return too: "+other.Problem.Headline+".")
		}
		l.addLastingSteps(s, record)
		fixview.Tests(s, l.testObjects(previews), nil, "")
	})
	if confirmed, err := l.agree(ctx, question, false); !confirmed {
		return err
	}
	unlock, err := l.lockUnchanged(record)
	if err != nil {
		return err
	}
	defer unlock()
	l.draw(func(*layout.Screen) {})
	if err := runner.Undo(ctx, record); err != nil {
		return l.undoError(record, err)
	}
	l.draw(func(s *layout.Screen) {
		s.Headline(layout.Good, "UNDONE", "The edits of plan "+record.ID+" are taken back")
		l.addLastingSteps(s, record)
	})
	return nil
}

func (l *Loop) checkUndoable(runner *sequence.Runner, record *sequence.Record) error {
	switch {
	case l.Store.IsRunning(record.ID):
		return fmt.Errorf("plan %s is still running", record.ID)
	case record.Stage == sequence.Undone:
		return fmt.Errorf("plan %s is already undone", record.ID)
	case !record.CanUndo() && record.Stage != sequence.Undoing:
		return fmt.Errorf("plan %s has made no edit that can be undone", record.ID)
	}
	return runner.CheckCluster(record)
}

// withUndoHint names the ways around an obstacle, such as a node that is down.
func (l *Loop) withUndoHint(record *sequence.Record, err error) error {
	hint := "once the obstacle is gone, repeat " + l.undoCommand(record)
	if own := usererr.HintOf(err); own != "" {
		hint = own + "\n" + hint
	}
	if singles := record.SingleUndos(); len(singles) > 1 {
		hint += "\nor undo single edits, in this order:"
		for _, undo := range singles {
			hint += "\n  " + l.Connection.Command(undo.Args().String())
		}
	}
	return usererr.Hint(err, hint)
}

func (l *Loop) undoError(record *sequence.Record, err error) error {
	err = l.withUndoHint(record, fmt.Errorf("the undo has stopped at %w", err))
	stopped, _ := errors.AsType[*sequence.StepError](err)
	isReversed := func(step sequence.Step) bool { return step.State == sequence.Reversed }
	if stopped != nil && stopped.Result == sequence.Refused && !slices.ContainsFunc(record.Steps, isReversed) {
		return err
	}
	return txn.Failed(err)
}

// addLastingSteps names the recipes that have run, and that an undo leaves in effect.
func (l *Loop) addLastingSteps(s *layout.Screen, record *sequence.Record) {
	label := "Stays"
	for i, step := range record.Steps {
		isFinished := step.State == sequence.Done
		if !step.IsRecipe() || step.State == sequence.Pending || (isFinished && step.Remedy.Undo == effect.Needless) {
			continue
		}
		s.Row(label, fmt.Sprintf("Step %d cannot be taken back by this command: %s", i+1, fixview.Title(step.Remedy)))
		label = ""
		if !isFinished && step.RecipePlan != "" {
			s.Row("", "It is unfinished. To continue it:")
			s.Command("", l.Connection.Command(step.Next().Args().String()))
		}
	}
}

// Keep ends an unfinished plan, and leaves the cluster as it is.
func (l *Loop) Keep(ctx context.Context, record *sequence.Record) error {
	if !record.Stage.CanResume() && record.Stage != sequence.Undoing {
		return fmt.Errorf("plan %s is not unfinished: it is %s", record.ID, record.Stage)
	}
	if l.DryRun {
		fmt.Fprintf(l.Console.Stdout, "would end plan %s and leave the cluster as it is\n", record.ID)
		return nil
	}
	unlock, err := l.lockUnchanged(record)
	if err != nil {
		return err
	}
	defer unlock()
	output, err := l.newRunner().Keep(ctx, record)
	l.print(func(s *layout.Screen) { fixview.Output(s, "", redact.Setting(output)) })
	if err == nil {
		l.Console.Done("plan " + record.ID + " is ended; the cluster stays as it is")
	}
	return err
}
