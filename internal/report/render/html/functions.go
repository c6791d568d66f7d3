package html

import (
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// functionTable shows the state of each function, with its evidence. Above a problem, those that do not fail are folded.
func functionTable(r *report.Report) markup {
	var shown, folded []function.Status
	for _, f := range r.KnownFunctions() {
		if f.State.Bad() || len(r.Problems) == 0 {
			shown = append(shown, f)
		} else {
			folded = append(folded, f)
		}
	}
	return functionRows(shown) + when(len(folded) > 0, func() markup {
		return el("details", el("summary", "Functions that work or were not exercised: ", len(folded)), functionRows(folded))
	})
}

func functionRows(all []function.Status) markup {
	rows := each(all, func(f function.Status) markup {
		note := func(s string) markup { return el("br") + el("small", s) }
		return el("tr", el("td", el("b", class("badge", report.StatusOfFunction(f.State).String()), string(f.State))), el("td", el("b", f.Name.Label())),
			el("td", f.Summary, when(len(f.Nodes) > 0, func() markup { return note(report.Where(f)) }),
				when(f.State != function.Works && !f.LastSuccess.IsZero(), func() markup { return note("last success " + at(f.LastSuccess)) }))) + nl
	})
	return when(rows != "", func() markup { return el("table", class("functions"), el("tbody", nl, rows)) })
}
