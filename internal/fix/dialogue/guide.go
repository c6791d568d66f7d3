package dialogue

import (
	"context"
	"errors"
	"slices"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/outcome"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A tour is the state of [Loop.Guide].
type tour struct {
	// passed has the IDs of the problems that are not offered again.
	passed map[string]bool
	// unfixed has those of the problems that remained after a plan.
	unfixed []string
	verdict outcome.Verdict
	// refusal is the last error of a plan that changed nothing.
	refusal error
}

// Guide takes a person through the problems, the first one first, for as long as they want to go on.
// Its verdict is that of the last plan, unless an earlier one has left a problem that is still there.
func (l *Loop) Guide(ctx context.Context) (outcome.Verdict, error) {
	l.isGuiding = true
	t := tour{passed: map[string]bool{}}
	if err := l.diagnose(ctx, l.View); err != nil {
		return "", err
	}
	l.offerResume(ctx, &t)
	for isFirst := t.verdict == ""; ctx.Err() == nil; {
		p, found := l.nextProblem(t)
		if !found {
			return l.endTour(t, isFirst)
		}
		l.draw(func(s *layout.Screen) { fixview.Headline(s, l.latest, p) })
		if !isFirst && !l.Console.Ask(ctx, "Show the plan for that?") {
			break
		}
		l.draw(func(s *layout.Screen) { fixview.Cause(s, l.latest, p) })
		widened, err := l.offerWiderView(ctx, p)
		if isFirst = widened; widened {
			continue
		}
		var result outcome.Outcome
		if err == nil {
			result, err = l.treat(ctx, p)
		}
		mayHaveMore := result.Verdict == outcome.Fixed || (result.Verdict == outcome.NotFixed && l.hasUntriedPlan(p.ID))
		t.passed[p.ID] = !mayHaveMore
		l.note(&t, result, err)
	}
	return l.endTour(t, false)
}

func (l *Loop) nextProblem(t tour) (report.Problem, bool) {
	for _, p := range l.latest.Problems {
		if !t.passed[p.ID] && !outcome.IsAftermath(p) {
			return p, true
		}
	}
	return report.Problem{}, false
}

func (l *Loop) hasUntriedPlan(problemID string) bool {
	p, found := findProblem(l.latest, problemID)
	return found && slices.ContainsFunc(l.openRepairs(p), hasPlan)
}

func (l *Loop) note(t *tour, result outcome.Outcome, err error) {
	isDeclined := errors.Is(err, txn.ErrNotConfirmed) || errors.Is(err, errNoPlan)
	if err != nil && !isDeclined {
		l.printError(err)
		t.refusal = err
	}
	if result.Verdict != "" {
		t.verdict = result.Verdict
	}
	if result.Verdict == outcome.NotFixed {
		t.unfixed = append(t.unfixed, result.Remaining.ID)
	}
}

func (l *Loop) endTour(t tour, foundNothing bool) (outcome.Verdict, error) {
	isStillThere := func(id string) bool {
		_, found := findProblem(l.latest, id)
		return found
	}
	switch {
	case foundNothing && run.SawNothing(l.latest):
		return "", usererr.Hint(errors.New("no check could be evaluated"), "ktriage doctor shows why")
	case foundNothing:
		l.draw(func(s *layout.Screen) { fixview.NothingToFix(s, l.latest) })
	case slices.ContainsFunc(t.unfixed, isStillThere):
		return outcome.NotFixed, nil
	case t.verdict == "" && t.refusal != nil:
		return "", errors.New("nothing was changed")
	}
	return t.verdict, nil
}

func (l *Loop) printError(err error) {
	l.Console.PrintError(err.Error(), l.Connection.Text(usererr.HintOf(err)))
}

func findProblem(rep *report.Report, id string) (report.Problem, bool) {
	for _, p := range rep.Problems {
		if p.ID == id {
			return p, true
		}
	}
	return report.Problem{}, false
}
