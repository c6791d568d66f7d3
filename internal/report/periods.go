package report

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

// An Announcement records that scheduled runs have reported every episode of a
// check and target up to a time, so that later runs do not report them again.
type Announcement struct {
	Check  checks.ID         `json:"check"`
	Target collectors.Target `json:"target"`
	Until  time.Time         `json:"until"`
	// Ongoing is set if the last episode had not ended by then.
	Ongoing bool `json:"ongoing,omitempty"`
}

// When formats the period, in UTC.
func (p Period) When() string {
	const day = "Jan 02 15:04:05"
	from, to := p.From.UTC().Format(day), p.To.UTC().Format(day)
	switch {
	case from == to:
		return from
	case !p.Approximate:
		return from + " for " + checks.Span(p.To.Sub(p.From))
	case p.From.UTC().Format(time.DateOnly) == p.To.UTC().Format(time.DateOnly):
		to = p.To.UTC().Format(time.TimeOnly)
	}
	return "between " + from + " and " + to
}

// FinishedAt is when the run ended.
func (r *Report) FinishedAt() time.Time {
	return r.StartedAt.Add(time.Duration(max(r.DurationSeconds, r.WindowSeconds) * float64(time.Second)))
}

// Active reports whether the problem was happening during the run, as far as is known.
func (p Problem) Active() bool { return p.State != condition.PhaseEnded && !p.Dormant }

// Times returns the problem's episodes, oldest first. Where a report has only the
// first and the last time, they make one period.
func (p Problem) Times() []Period {
	if len(p.Periods) > 0 || p.LastSeen.IsZero() {
		return p.Periods
	}
	if p.FirstSeen.IsZero() {
		return []Period{{From: p.LastSeen, To: p.LastSeen}}
	}
	return []Period{{From: p.FirstSeen, To: p.LastSeen, Approximate: p.Episodes > 1}}
}
