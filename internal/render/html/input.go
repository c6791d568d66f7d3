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

func ended(r *report.Report) markup {
	if len(r.Ended) == 0 {
		return ""
	}
	return el("section", nl, lines(el("h2", "Ended"), el("ul", each(r.Ended, func(p report.Problem) markup {
		return el("li", target(p.Target), " ", p.Summary, el("br"), el("small", p.When())) + nl
	}))))
}

// mostEpisodes is how many rows of the timeline are in sight.
const mostEpisodes = 12

func timeline(r *report.Report) markup {
	if !r.HasPast() {
		return ""
	}
	return el("section", nl, lines(
		el("h2", "Timeline"),
		episodes(r.LargestEpisodes(mostEpisodes)),
		when(len(r.Timeline) > mostEpisodes, func() markup {
			return el("details", el("summary", "All "+checks.Count(len(r.Timeline), "episode")), episodes(r.Timeline))
		}),
		when(r.PastFlags() != "", func() markup {
			return el("p", "To diagnose a period, run again with, for example: ", el("code", r.PastFlags()))
		})))
}

func episodes(es []report.Episode) markup {
	head := each([]string{"when (UTC)", "component", "what", "lines", "state"}, func(s string) markup { return el("th", s) })
	rows := each(es, func(e report.Episode) markup {
		state := "ongoing"
		if e.Ended {
			state = "ended"
		}
		return el("tr", el("td", e.When()), el("td", e.Component), el("td", e.Summary, el("br"), el("small", checks.List(e.Logs, 1))),
			el("td", e.Lines), el("td", state)) + nl
	})
	return el("div", class("wide"), el("table", el("thead", el("tr", head)), el("tbody", nl, rows)))
}
