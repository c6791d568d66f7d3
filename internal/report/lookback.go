package report

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A LookBack describes what a run knows of the time before its window.
type LookBack = judge.LookBack

// superseded reports whether a finding gives way to another of its check and target. The diagnosis
// reads both the present and the past; a report lists the past, unless the present is part of a problem.
func superseded(f checks.Finding, all []checks.Finding, d diagnose.Diagnosis) bool {
	same := func(g checks.Finding) bool { return g.Check == f.Check && g.Target.Is(f.Target) }
	twin := false
	for i := range all { // by index: this runs for every pair of findings, and they are large
		g := &all[i]
		twin = twin || g.Check == f.Check && g.Target.Is(f.Target) && g.Has(timeline.Recalled) != f.Has(timeline.Recalled)
	}
	if !twin {
		return false
	}
	counts := slices.ContainsFunc(d.Problems, func(p diagnose.Problem) bool {
		return slices.ContainsFunc(p.Findings(), func(g checks.Finding) bool { return same(g) && !g.Has(timeline.Recalled) })
	})
	return counts == f.Has(timeline.Recalled)
}

// Ago says when a problem was last seen, from the end of the run: "2m ago", or "in the last 15m" if that is not known exactly.
func (r *Report) Ago(p Problem) string {
	end := r.StartedAt
	if !r.Remembered {
		end = end.Add(time.Duration(r.WindowSeconds * float64(time.Second)))
	}
	if n := len(p.Periods); n > 0 && p.Periods[n-1].Approximate {
		return "less than " + checks.Span(end.Sub(p.Periods[n-1].From)) + " ago"
	}
	if p.LastSeen.IsZero() {
		return "earlier"
	}
	return checks.Span(max(0, end.Sub(p.LastSeen))) + " ago"
}
