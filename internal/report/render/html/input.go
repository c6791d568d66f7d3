package html

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
)

// mostSkipped is how many skipped files are in sight; a bundle has hundreds.
const mostSkipped = 5

func input(r *report.Report) markup {
	in := r.Input
	if in == nil {
		return ""
	}
	list := func(ss []report.Skipped) markup {
		return el("ul", nl, each(ss, func(s report.Skipped) markup { return el("li", el("code", s.File), ": ", s.Reason) + nl }))
	}
	shown := min(len(in.Skipped), mostSkipped)
	return el("section", nl, lines(
		el("h2", "Input"),
		el("p", "Read "+checks.Count(len(in.Read), "file")+"; "+r.Coverage()+"."),
		when(in.Period() != "", func() markup { return el("p", "Period: "+in.Period()) }),
		when(shown > 0, func() markup { return el("h3", "Skipped") + list(in.Skipped[:shown]) }),
		when(shown < len(in.Skipped), func() markup {
			return el("details", el("summary", checks.Count(len(in.Skipped)-shown, "more file")), list(in.Skipped[shown:]))
		}),
		when(len(in.Collect) > 0, func() markup {
			return el("h3", "These would add most") + each(in.Collect, func(c string) markup { return el("pre", c) })
		})))
}
