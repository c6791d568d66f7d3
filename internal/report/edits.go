package report

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/origin"
)

const (
	// justEdited is how long after an edit an operator may be asking about it (heuristic).
	justEdited = 5 * time.Minute
	mostEdits  = 2
)

// UntracedEdits returns the latest findings about settings that were just edited, if the first problem is a warning that is
// older than they are. An edit can break what no check exercises, and the report would then show only old trouble.
// With a healthy run to compare with, its changes are listed instead.
func (r *Report) UntracedEdits() (edits []Finding) {
	if len(r.Problems) == 0 || (r.LastHealthy != nil && !r.LastHealthy.At.IsZero()) {
		return nil
	}
	first := r.Problems[0]
	if first.Status != checks.Warning || first.Change != nil || slices.ContainsFunc(first.Origins, isEdit) {
		return nil
	}
	isRecent := func(at time.Time) bool {
		return r.StartedAt.Sub(at) < justEdited && !slices.ContainsFunc(first.Origins, func(o origin.Origin) bool { return at.Sub(o.Time) < time.Minute })
	}
	for _, f := range r.Findings {
		isRoot := func(p Problem) bool { return p.Check == f.Check && p.Target.Is(f.Target) }
		if x := f.Change; x != nil && f.Status == checks.Info && !f.Explained && x.Edit != condition.EditCustom && isRecent(x.At) && !slices.ContainsFunc(r.Problems, isRoot) {
			edits = append(edits, f)
		}
	}
	slices.SortStableFunc(edits, func(a, b Finding) int { return b.Change.At.Compare(a.Change.At) })
	return edits[:min(len(edits), mostEdits)]
}
