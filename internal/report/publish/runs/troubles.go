package runs

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render/html"
)

// troubles returns the problems of a run, each with the start of its incident.
func troubles(r *report.Report, before []html.Run, open []report.Incident) (all []html.Trouble) {
	for _, p := range r.Problems {
		t := html.Trouble{Also: p.Root(), Since: r.StartedAt, Runs: 1}
		if i := slices.IndexFunc(open, func(x report.Incident) bool { return x.Problem.Is(p) }); i >= 0 {
			t.Since = open[i].Since
		}
		for _, run := range before {
			if run.Lost == "" && t.Since.Before(r.StartedAt) && !run.At.Before(t.Since.Truncate(time.Millisecond)) {
				t.Runs++
			}
		}
		all = append(all, t)
	}
	return all
}
