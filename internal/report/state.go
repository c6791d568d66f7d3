package report

import (
	"cmp"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

// setState records whether the problem is still happening. A measurement was seen during the run.
func (p *Problem) setState(x condition.Course, s *collectors.Snapshot, logged bool) {
	if !logged && x.Last.IsZero() {
		x.First, x.Last = cmp.Or(x.First, s.At), s.At.Add(s.Window)
	}
	p.State, p.StateReason, p.Episodes = x.Phase, x.Reason, x.Episodes
	p.FirstSeen, p.LastSeen = x.First.UTC().Truncate(time.Second), x.Last.UTC().Truncate(time.Second)
}

// When states the problem's state, times and reason in one line. It is empty for an older report.
func (p Problem) When() string {
	const day, clock = "Jan 02 15:04:05", "15:04:05"
	first, last := p.FirstSeen.Format(day), p.LastSeen.Format(day)
	switch {
	case p.State == "":
		return ""
	case p.LastSeen.IsZero():
		return fmt.Sprintf("%s: %s", p.State, p.StateReason)
	case first == last:
		return fmt.Sprintf("%s, seen %s UTC: %s", p.State, last, p.StateReason)
	case p.FirstSeen.Format(time.DateOnly) == p.LastSeen.Format(time.DateOnly):
		last = p.LastSeen.Format(clock)
	}
	return fmt.Sprintf("%s, seen %s to %s UTC: %s", p.State, first, last, p.StateReason)
}
