package html

import (
	"fmt"

	"github.com/ktriage/ktriage/internal/report/answer"
)

// opening is the answer of the default text report. The page's heading has its headline.
func opening(a answer.Answer) markup {
	var rows markup
	for topic, lines := range a.Rows.All() {
		rows += el("dt", topic.Label()) + el("dd", each(lines, answerLine)) + nl
	}
	components := each(a.Components, func(c answer.Component) markup {
		return el("tr", el("td", el("b", c.Name)), el("td", c.Instances), el("td", el("span", class("tally", c.Status.String()), c.State)), el("td", c.Figures)) + nl
	})
	return when(rows != "", func() markup { return el("dl", class("fields", "answer"), nl, rows) }) +
		when(components != "", func() markup {
			return el("div", class("wide"), el("table", class("components"), el("tbody", nl, components)))
		})
}

func answerLine(line answer.Line) markup {
	prose := line.Prose()
	if line.Number > 0 {
		prose = fmt.Sprintf("%d. %s", line.Number, prose)
	}
	status := when(line.Status != nil, func() markup { return badge(*line.Status) + " " })
	return when(prose != "", func() markup { return el("p", status, prose) }) + when(line.Command != "", func() markup { return el("pre", line.Command) })
}
