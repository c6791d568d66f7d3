package logs

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/interpret"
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
		for _, h := range l.Hits {
			r, ok := h.Result()
			if !ok || !r.Entry.Trouble() || h.Follows != "" {
				continue
			}
			status, _ := weigh(r.Match, l, h)
			expected := r.Entry.Has(interpret.Startup) || r.Entry.Kind == interpret.Symptom && !h.Fatal
			for n, s := range h.Episodes {
				last := n == len(h.Episodes)-1
				current := status.Bad() && (last || l.Period || chosen(l, h))
				atStart := last && h.AtStart || l.Started && s.Last.Sub(l.First) < logs.StartupGrace
				if !current && (expected && atStart || tooSlight(r.Match, l, h, s) != "") {
					continue
				}
				out = append(out, Episode{
					Check: h.ID, Component: collectors.Component(r.Entry.Check.Component), Log: l.Source(h.Emitter),
					Summary: r.Diagnosis, First: s.First, Last: s.Last, Count: s.Count, Ended: !current, NoYear: l.NoYear,
				})
			}
		}
	}
	slices.SortStableFunc(out, func(a, b Episode) int { return a.First.Compare(b.First) })
	return out
}
