package html

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/internal/report/answer"
)

// answerRows lists the rows of a statement. The page's overview stands for the further problems.
func answerRows(all answer.Rows) markup {
	var rows markup
	for topic, lines := range all.All() {
		if topic != answer.Also {
			rows += el("dt", topic.Label()) + el("dd", each(lines, answerLine)) + nl
		}
	}
	return when(rows != "", func() markup { return el("dl", class("fields", "answer"), nl, rows) })
}

// opening is the answer of the default text report. The page's heading has its headline.
func opening(a answer.Answer) markup {
	components := each(a.Components, func(c answer.Component) markup {
		return el("tr", el("td", el("b", c.Name)), el("td", c.Instances), el("td", el("span", class("tally", c.Status.String()), c.State)), el("td", c.Figures)) + nl
	})
	return answerRows(a.Rows) +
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
	fragment := when(line.YAML != "", func() markup {
		return el("pre", each(strings.Split(line.YAML, "\n"), func(row string) markup { return text(row) + nl }))
	})
	return when(prose != "", func() markup { return el("p", shareBar(line.Share), status, prose) }) + fragment + when(line.Command != "", func() markup { return el("pre", line.Command) })
}

// shareBar draws the part of a latency that one stage takes. Other lines have no share.
func shareBar(share float64) markup {
	const width, height = 120, 10
	if bad(share) || share <= 0 {
		return ""
	}
	return markup(fmt.Sprintf(`<svg class="bar" aria-hidden="true" width="%d" height="%d"><rect class="track" width="%[1]d" height="%[2]d"></rect>`+
		`<rect class="dot info" width="%.1[3]f" height="%[2]d"></rect></svg>`, width, height, width*min(1, share)))
}
