package dialogue

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// oldAfter is how long runs must have seen a warning before it is taken for something that the operator has not come for.
// A run of doctor just before ktriage fix does not make an incident old.
const oldAfter = 10 * time.Minute

// hasOnlyOldProblems reports whether the latest report has problems, and earlier runs have seen them all.
func (l *Loop) hasOnlyOldProblems() bool {
	isNew := func(p report.Problem) bool {
		return p.Status == checks.Critical || p.KnownSince.IsZero() || l.latest.StartedAt.Sub(p.KnownSince) < oldAfter
	}
	return len(l.latest.Problems) > 0 && l.latest.Scope == nil && !slices.ContainsFunc(l.latest.Problems, isNew)
}

// chooseOldProblem says that nothing is new. It returns the ID of the problem that the operator means, or "".
func (l *Loop) chooseOldProblem(ctx context.Context) string {
	l.draw(func(s *layout.Screen) { fixview.OldProblems(s, l.latest) })
	if i, isChosen := l.askWhich(ctx, len(l.latest.Problems)); isChosen {
		return l.latest.Problems[i].ID
	}
	return ""
}
