package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/capture"
)

// Focus puts the problem of a watched episode first, with the times that were observed. The
// report is about that episode, so the problem keeps its remedies and counts for the status.
func (r *Report) Focus(e capture.Episode) {
	is := func(p Problem) bool { return string(p.Check) == e.Check && p.Target.String() == e.Target }
	all := slices.Concat(r.Problems, r.Ended)
	i := slices.IndexFunc(all, is)
	if i < 0 { // its check was not selected, or is suppressed
		return
	}
	p := all[i]
	p.FirstSeen, p.LastSeen, p.Episodes, p.Dormant = e.From, e.To, 1, false
	p.Periods = []Period{{e.From, e.To, e.Approximate}}
	p.State, p.StateReason = condition.PhaseEnded, "ktriage watch saw it end; this is the diagnosis from that time"
	if e.Open {
		p.State, p.StateReason = condition.PhaseOngoing, "it had not ended when ktriage watch stopped"
	}
	if !p.Status.Bad() {
		p.Status = checks.Warning
	}
	if p.Status.Severity() > r.Status.Severity() {
		r.Status = p.Status
	}
	r.Problems = slices.Insert(slices.DeleteFunc(r.Problems, is), 0, p)
	r.Ended = slices.DeleteFunc(r.Ended, is)
}
