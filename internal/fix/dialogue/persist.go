package dialogue

import (
	"context"
	"errors"
	"slices"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate/txn"
)

// errNothingChanged follows a refusal that was already printed.
var errNothingChanged = errors.New("nothing was changed")

// persist takes the end of a problem's first plan. If that has failed or was refused, a person is offered the next plan,
// or the access that may find one, until the incident ends or nothing is left. It returns the last verdict.
func (l *Loop) persist(ctx context.Context, p report.Problem, result proof.Result, err error) (proof.Result, error) {
	last, wasRefused := result, false
	for l.Interactive && !l.DryRun && ctx.Err() == nil {
		isRefused := err != nil && !isDeclined(err)
		if !isRefused && result.Verdict != proof.NotFixed && result.Verdict != proof.Improved {
			break
		}
		if isRefused {
			l.printError(err)
			wasRefused = true
		}
		if result.Remaining != nil {
			p = *result.Remaining
		}
		next, found := l.offerMore(ctx, p)
		if !found {
			break
		}
		p = next
		if result, err = l.treat(ctx, p); result.Verdict != "" {
			last = result
		}
	}
	switch {
	case last.Verdict != "":
		return last, nil
	case wasRefused:
		return last, errNothingChanged
	}
	return last, err
}

func isDeclined(err error) bool {
	return errors.Is(err, txn.ErrNotConfirmed) || errors.Is(err, errNoPlan)
}

// offerMore returns the problem as it is now, if there is more to try and the operator wants that.
func (l *Loop) offerMore(ctx context.Context, p report.Problem) (report.Problem, bool) {
	now, found := findProblem(l.latest, p.ID)
	if !found {
		return p, false
	}
	if repairs := l.openRepairs(now); slices.ContainsFunc(repairs, hasPlan) {
		l.draw(func(*layout.Screen) {})
		return now, l.Console.Ask(ctx, "Show the next plan for this problem?")
	}
	route, mayHelp := helpfulRoute(l.latest, now)
	if !mayHelp {
		return p, false
	}
	widened, err := l.widenView(ctx, route, "To look for another repair")
	if err != nil {
		l.printError(err)
	}
	if !widened {
		return p, false
	}
	if now, found = findProblem(l.latest, p.ID); !found { // the nodes have shown its cause
		now, found = l.nextProblem(tour{})
	}
	if found {
		l.drawProblem(now)
	}
	return now, found
}

func (l *Loop) drawProblem(p report.Problem) {
	l.draw(func(s *layout.Screen) {
		fixview.Headline(s, l.latest, p)
		s.Gap()
		fixview.Cause(s, l.latest, p, l.Verbose)
	})
}
