package dialogue

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// resumeWithin is how long a plan stays valid, as that of a recipe does. Later, the cluster needs a new diagnosis.
const resumeWithin = time.Hour

// Resume applies the steps that a plan has left.
func (l *Loop) Resume(ctx context.Context, id string) (proof.Verdict, error) {
	record, err := l.Store.Named(id)
	if err != nil {
		return "", err
	}
	if record == nil {
		return "", usererr.Hint(fmt.Errorf("there is no plan %q", id), "ktriage fix undo --list shows the plans of this machine")
	}
	if err := l.checkResumable(record); err != nil {
		return "", err
	}
	if err := l.diagnose(ctx, l.View); err != nil {
		return "", err
	}
	l.drawUnfinished(record)
	result, err := l.resume(ctx, record)
	return result.Verdict, err
}

func (l *Loop) checkResumable(record *sequence.Record) error {
	age := l.Console.Now().Sub(record.Created)
	switch {
	case l.Store.IsRunning(record.ID):
		return fmt.Errorf("plan %s is still running", record.ID)
	case record.Stage == sequence.Undoing:
		return usererr.Hint(fmt.Errorf("the undo of plan %s has begun", record.ID), "finish it with "+l.undoCommand(record))
	case !record.Stage.CanResume():
		return fmt.Errorf("plan %s has no steps left: it is %s", record.ID, record.Stage)
	case age > resumeWithin:
		err := fmt.Errorf("plan %s is %s old, and the cluster may have changed since", record.ID, checks.Span(age.Round(time.Minute)))
		return usererr.Hint(err, "ktriage fix makes a new plan; to take this one back, run "+l.undoCommand(record))
	}
	return l.newRunner().CheckCluster(record)
}

func (l *Loop) drawUnfinished(record *sequence.Record) {
	done := 0
	for _, step := range record.Steps {
		if step.State == sequence.Done {
			done++
		}
	}
	l.draw(func(s *layout.Screen) {
		s.Headline(layout.Warning, "UNFINISHED", fmt.Sprintf("Plan %s has done %d of %s", record.ID, done, checks.Count(len(record.Steps), "step")))
		s.Gap()
		s.Row("Problem", layout.Sentence(record.Problem.Headline))
		if record.Problem.Judge(proof.Observation{Report: l.latest, Repaired: record.Created}).Verdict == proof.Fixed {
			s.Row("Note", "The problem is not reported now. To end the plan and change nothing more:")
			s.Command("", l.undoCommand(record, "--keep"))
		}
	})
}

func (l *Loop) resume(ctx context.Context, record *sequence.Record) (proof.Result, error) {
	if err := l.allowRoute(ctx, record.RouteToResume(l.AllowedRoute()), l.resumeCommand(record)); err != nil {
		return proof.Result{}, err
	}
	runner := l.newRunner()
	if confirmed, err := l.confirm(ctx, runner, record, nil); !confirmed {
		return proof.Result{}, err
	}
	unlock, err := l.lockUnchanged(record)
	if err != nil {
		return proof.Result{}, err
	}
	defer unlock()
	view := l.View
	if p, found := findProblem(l.latest, record.Problem.ID); found {
		view = l.verificationView(p)
	}
	return l.carryOut(ctx, runner, record, view)
}

// lockUnchanged locks a saved plan, unless another process has worked on it since it was read.
func (l *Loop) lockUnchanged(record *sequence.Record) (unlock func(), err error) {
	if unlock, err = l.Store.Lock(record.ID); err != nil {
		return nil, err
	}
	if saved, _ := l.Store.Find(record.ID); !reflect.DeepEqual(saved, record) {
		unlock()
		return nil, fmt.Errorf("another process has worked on plan %s in the meantime, so nothing was changed", record.ID)
	}
	return unlock, nil
}

// offerResume offers to continue the newest plan for this cluster, if that was interrupted.
func (l *Loop) offerResume(ctx context.Context, t *tour) {
	records, _ := l.Store.Records() // ktriage fix undo --list reports an unreadable one
	for _, record := range records {
		if !record.IsFor(l.diagnosedCluster) {
			continue
		}
		if record.Stage != sequence.Applying || !record.HasStarted() || l.checkResumable(record) != nil {
			return
		}
		l.drawUnfinished(record)
		if l.Console.Ask(ctx, "Show the steps that are left?") {
			result, err := l.resume(ctx, record)
			l.note(t, record.Problem.ID, result, err)
		} else {
			t.hasDeclined = true
		}
		return
	}
}
