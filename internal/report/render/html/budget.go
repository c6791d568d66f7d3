package html

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/budget"
)

// budgetChart draws a bar for each stage, which starts where that of the stage before it ends.
func budgetChart(b *budget.Budget) markup {
	const width, height = 240, 10
	if b == nil || bad(b.Seconds) || b.Seconds <= 0 {
		return ""
	}
	x := 0.0
	rows := each(b.Leaves(), func(p budget.StageTime) markup {
		if bad(p.Seconds) || p.Seconds < b.Seconds/200 {
			return ""
		}
		length := min(width-x, width*p.Seconds/b.Seconds)
		bar := fmt.Sprintf(`<svg class="bar" aria-hidden="true" width="%d" height="%d"><rect class="track" width="%[1]d" height="%[2]d"></rect>`+
			`<rect class="dot info" x="%.1[3]f" width="%.1[4]f" height="%[2]d"></rect></svg>`, width, height, x, length)
		x += length
		return el("tr", el("th", p.Name()), el("td", markup(bar), checks.Seconds(p.Seconds))) + nl
	})
	return el("div", class("wide"), el("table", class("budget"), el("caption", sentence(b.Title())), el("tbody", nl, rows)))
}
