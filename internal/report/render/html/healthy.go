package html

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/report"
)

// changesLane is the last of a chart.
const changesLane collectors.Component = "changes"

// changeMarks puts the changes since the last healthy run on the time axis. One that is older than from would squeeze the episodes
// into a corner, and is only listed.
func changeMarks(r *report.Report, from time.Time) (out []Mark) {
	if r.LastHealthy == nil {
		return nil
	}
	for _, c := range r.LastHealthy.Changes {
		m := Mark{
			Period: report.Period{From: c.At, To: c.At}, status: checks.Info, summary: c.Summary, cause: true, check: checks.ID(c.Summary),
			where: collectors.Target{Component: changesLane, Name: c.Subject()}, lane: collectors.Target{Component: changesLane},
		}
		if c.At.IsZero() {
			m.Period = report.Period{From: c.After, To: r.StartedAt, Approximate: true}
		}
		if c.Action != healthy.Shifted && !m.From.Before(from) {
			out = append(out, m)
		}
	}
	return out
}

func lastHealthy(r *report.Report) markup {
	h := r.LastHealthy
	if h == nil || r.Changes != nil || h.At.IsZero() && (h.Note == "" || len(r.Problems) == 0) {
		return ""
	}
	return el("section", nl, lines(
		el("h2", "Changes"),
		when(!h.At.IsZero(), func() markup { return el("p", h.String()) }),
		when(h.Note != "", func() markup { return el("p", h.Note) }),
		settings(h.Changes)))
}

func settings(changes []healthy.Change) markup {
	return when(len(changes) > 0, func() markup {
		return el("ul", each(changes, func(c healthy.Change) markup { return el("li", c.Summary, " ", el("small", c.When())) + nl }))
	})
}
