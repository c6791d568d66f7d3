package report

import (
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
)

// Unclassified is the errors of one log that no check knows.
type Unclassified struct {
	Target   collectors.Target
	Lines    int
	Frequent []string // the most frequent first, each with its count
}

// Unclassified lists the logs that have errors which no check knows, the one with the most first.
func (r *Report) Unclassified() (all []Unclassified, lines int) {
	for _, f := range r.Findings {
		u := Unclassified{Target: f.Target}
		for _, e := range f.Evidence {
			switch {
			case e.Fact != logs.Seen.ID || f.Status == checks.Suppressed:
			case e.Field == logs.UnclassifiedField:
				u.Lines, _ = strconv.Atoi(e.Value)
			case e.Field == logs.RepeatedField:
				u.Frequent = append(u.Frequent, e.Value)
			}
		}
		if u.Lines > 0 {
			all, lines = append(all, u), lines+u.Lines
		}
	}
	slices.SortStableFunc(all, func(a, b Unclassified) int { return b.Lines - a.Lines })
	return all, lines
}
