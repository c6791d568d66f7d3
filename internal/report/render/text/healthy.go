package text

import (
	"fmt"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// mostChanges is how many changes are listed beside a problem without -v.
const mostChanges = 3

// lastHealthy says what the run was compared with. The changes matter only if something is wrong.
func (t *text) lastHealthy(r *report.Report) {
	h := r.LastHealthy
	if h == nil {
		return
	}
	if !h.At.IsZero() && r.Changes == nil { // those list them
		shown := h.Changes
		if !t.o.Verbose {
			shown = shown[:min(len(shown), mostChanges*min(1, len(r.Problems)))]
		}
		s := h.String()
		if len(shown) < len(h.Changes) {
			s += " (-v lists them)"
		}
		t.line("")
		t.wrapped(label("changed", 0), indent, s)
		t.settings(shown)
	}
	if h.Note != "" && (t.o.Verbose || len(r.Problems) > 0) {
		t.line("")
		t.wrapped(label("note", 0), indent, term.Clean(h.Note))
	}
}

func (t *text) settings(changes []healthy.Change) {
	for _, c := range changes {
		s := fmt.Sprintf("%s, %s", c.Summary, c.When())
		if c.Action == healthy.Shifted {
			of := report.ProcessName(collectors.Target{Component: collectors.Component(c.Kind), Name: c.Name})
			s = fmt.Sprintf("%s: %s is %s (it was %s)", of, c.Setting, c.New, c.Old)
		}
		t.wrapped(indent+"- ", indent+"  ", term.Clean(s))
	}
}
