package text

import (
	"bufio"
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// defaultHeight is the screen that output is fitted to where there is no terminal.
const defaultHeight = 24

func (o Options) screenHeight() int { return cmp.Or(o.Height, defaultHeight) }

// rows writes labelled fields, aligned with the headline above them.
func (t *text) rows(rows []report.Row) {
	for _, row := range rows {
		t.wrapped(margin+t.o.faint(term.Pad(row.Label, len(indent)-len(margin))), indent, term.Clean(row.Text))
	}
}

// fit returns the required and supporting rows, and the others for which there is room beside so many lines, by priority
// and in their order.
func (t *text) fit(rows []report.Row, used int) []report.Row {
	free := t.o.screenHeight() - used
	kept := map[report.Row]bool{}
	for priority := report.Required; priority <= report.Detail; priority++ {
		keepAll := priority <= report.Supporting
		for _, row := range rows {
			if row.Priority != priority {
				continue
			}
			if height := t.height(func(t *text) { t.rows([]report.Row{row}) }); keepAll || height <= free {
				kept[row], free = true, free-height
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(rows), func(row report.Row) bool { return !kept[row] })
}

// height returns how many rows of the screen write would fill. A long command takes several.
func (t *text) height(write func(*text)) (n int) {
	var b strings.Builder
	trial := *t
	trial.w, trial.o.Color = bufio.NewWriter(&b), false
	write(&trial)
	trial.w.Flush()
	for line := range strings.Lines(b.String()) {
		n += 1 + max(0, term.Columns(strings.TrimSuffix(line, "\n"))-1)/t.width
	}
	return n
}
