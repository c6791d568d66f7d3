package logs

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// An Episode is a period in which a log reported one problem.
type Episode struct {
	Check       string
	Component   collectors.Component
	Log         string
	Summary     string
	First, Last time.Time
	Count       int
	Ended       bool // it is no longer reported as a problem
	NoYear      bool // the year of its times is a guess
}

// Episodes returns the episodes of all logs, oldest first. It leaves out what was
// no problem even at the time.
func Episodes(t logs.Tally) (out []Episode) {
	for i := range t.Logs {
		l := &t.Logs[i]
		for _, a := range readings(l, "") {
			for n, s := range a.episodes {
				if a.hit.Follows != "" || s.Last.IsZero() || a.Entry.Has(interpret.Transient) && !a.current() && !a.Fatal {
					continue
				}
				out = append(out, Episode{
					Check: a.hit.ID, Component: collectors.Component(a.Entry.Check.Component), Log: l.Source(a.hit.Emitter),
					Summary: a.Diagnosis, First: s.First, Last: s.Last, Count: s.Count,
					Ended: !a.current() || n < len(a.episodes)-1, NoYear: l.NoYear,
				})
			}
		}
	}
	slices.SortStableFunc(out, func(a, b Episode) int { return a.First.Compare(b.First) })
	return out
}
