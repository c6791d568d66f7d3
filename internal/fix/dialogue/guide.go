package dialogue

import (
	"context"
	"errors"
	"slices"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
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
	// chosen is the ID of a problem that the operator has asked for.
	chosen string
	// unfixed has those of the problems that remained after a plan.
	unfixed []string
	verdict proof.Verdict
	// refusal is the last error of a plan that changed nothing.
	refusal error
	// hasDeclined says that the operator has turned down a plan.
	hasDeclined bool
}

// Guide takes a person through the problems, the first one first, for as long as they want to go on.
// If the view has a workload, it begins with the problems of that workload.
// Its verdict is that of the last plan, unless an earlier one has left a problem that is still there.
func (l *Loop) Guide(ctx context.Context) (proof.Verdict, error) {
	t := tour{passed: map[string]bool{}}
	first := l.View
	first.LooksOnce = false
	if err := l.diagnoseUnknown(ctx, first); err != nil {
		return "", err
	}
	l.offerResume(ctx, &t)
	if t.verdict == "" && l.hasOnlyOldProblems() {
		if t.chosen = l.chooseOldProblem(ctx); t.chosen == "" {
			return "", txn.ErrNotConfirmed
		}
	}
	var shown report.Problem // before the view was widened
	for isFirst := t.verdict == ""; ctx.Err() == nil; {
		p, found := l.nextProblem(t)
		if !found {
			if _, isAnyLeft := l.nextProblem(tour{}); t.verdict == proof.Fixed && !isAnyLeft && !isFirst {
				l.draw(l.addNothingLeft)
			}
			return l.endTour(t, isFirst)
		}
		if p.ID != shown.ID || p.Summary != shown.Summary {
			l.draw(func(s *layout.Screen) {
				fixview.Headline(s, l.latest, p)
				l.addLateSymptom(s, p)
			})
			if !isFirst && !l.Console.Ask(ctx, l.nextQuestion(t, p)) {
				t.hasDeclined = true
				break
			}
			if p, found = l.settle(ctx, p); !found {
				l.draw(func(s *layout.Screen) { s.Row("Note", "A whole diagnosis does not find that problem any more.") })
				continue
			}
			l.draw(func(s *layout.Screen) { fixview.Cause(s, l.latest, p, l.Verbose) })
		}
		widened, err := l.offerWiderView(ctx, p)
		if isFirst = widened; widened {
			shown = p
			continue
		}
		shown = report.Problem{}
		var result proof.Result
		if err == nil {
			result, err = l.treat(ctx, p)
			result, err = l.persist(ctx, p, result, err)
		}
		l.note(&t, p.ID, result, err)
	}
	return l.endTour(t, false)
}

// nextQuestion makes sure that an operator knows of a worse problem that is left behind.
func (l *Loop) nextQuestion(t tour, next report.Problem) string {
	isLeft := func(p report.Problem) bool { return t.passed[p.ID] && p.Status.Severity() > next.Status.Severity() }
	if slices.ContainsFunc(l.latest.Problems, isLeft) {
		return "A worse problem is not fixed. Go on to this one all the same?"
	}
	return "Show the plan for that?"
}

func (l *Loop) nextProblem(t tour) (report.Problem, bool) {
	if p, found := findProblem(l.latest, t.chosen); found && !t.passed[p.ID] && !l.isOver(p) {
		return p, true
	}
	for _, p := range l.latest.Problems {
		if !t.passed[p.ID] && !l.isOver(p) {
			return p, true
		}
	}
	return report.Problem{}, false
}

// note takes the end of the work on one problem. One that is fixed may come again with another cause.
func (l *Loop) note(t *tour, id string, result proof.Result, err error) {
	t.passed[id] = result.Verdict != proof.Fixed
	t.hasDeclined = t.hasDeclined || errors.Is(err, txn.ErrNotConfirmed)
	if err != nil && !isDeclined(err) {
		t.refusal = err
		if !errors.Is(err, errNothingChanged) {
			l.printError(err)
		}
	}
	if result.Verdict != "" {
		t.verdict = result.Verdict
	}
	if result.Remaining != nil {
		t.passed[result.Remaining.ID] = true
		t.unfixed = append(t.unfixed, result.Remaining.ID)
	}
}

func (l *Loop) endTour(t tour, foundNothing bool) (proof.Verdict, error) {
	isStillThere := func(id string) bool {
		_, found := findProblem(l.latest, id)
		return found
	}
	switch {
	case foundNothing && run.SawNothing(l.latest):
		return "", usererr.Hint(errors.New("no check could be evaluated"), "ktriage doctor shows why")
	case foundNothing && !t.hasDeclined && t.refusal == nil:
		l.draw(func(s *layout.Screen) { fixview.NothingToFix(s, l.latest) })
	case slices.ContainsFunc(t.unfixed, isStillThere):
		return proof.NotFixed, nil
	case t.verdict == "" && t.refusal != nil:
		return "", errNothingChanged
	case t.verdict == "" && t.hasDeclined:
		return "", txn.ErrNotConfirmed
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
