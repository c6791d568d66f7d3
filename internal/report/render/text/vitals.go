package text

import (
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/vitalsview"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// vitals writes the tables of numbers, which the default report leaves out.
func (t *text) vitals(vs []vitals.Vital) {
	if !t.o.Full && !t.o.Verbose {
		return
	}
	s := layout.Screen{Width: t.width, Color: t.o.Color}
	vitalsview.Tables(&s, vs)
	for _, line := range s.Lines() {
		t.line(line)
	}
}

// joined writes words on lines, with a dot between them, and breaks only there.
func (t *text) joined(first, rest string, words []string) {
	line, empty := first, true
	for _, w := range words {
		if !empty && term.Columns(line)+3+term.Columns(w) > t.width {
			t.line(line)
			line, empty = rest, true
		}
		if !empty {
			line += " · "
		}
		line += w
		empty = false
	}
	t.line(line)
}

// Vitals writes only the vitals of a report.
func Vitals(r *report.Report, o Options) string {
	s := layout.Screen{Width: o.Width, Color: o.Color}
	vitalsview.Draw(&s, r)
	return s.String()
}
