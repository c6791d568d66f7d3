package text

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// functions writes a line per state, and groups the functions that have it in the same place.
// The problems below say why.
func (t *text) functions(all []function.Status) {
	for _, state := range []function.State{function.Fails, function.Impaired, function.Works, function.Unknown} {
		var places []string
		labels := map[string][]string{}
		for _, f := range all {
			if f.State != state {
				continue
			}
			if t.o.Verbose {
				t.wrapped(t.functionState(state), indent+"  ", term.Clean(inFull(f)))
				continue
			}
			where := strings.TrimPrefix(report.Where(f), string(state)+" ")
			if !slices.Contains(places, where) {
				places = append(places, where)
			}
			labels[where] = append(labels[where], term.Clean(f.Name.Label()))
		}
		var groups []string
		for _, where := range places {
			note := where
			if state == function.Unknown && !t.isOverview {
				note = "not exercised; -v says why"
			}
			line := strings.Join(labels[where], ", ")
			if note != "" {
				line += " (" + term.Clean(note) + ")"
			}
			groups = append(groups, line)
		}
		if len(groups) > 0 {
			t.wrapped(t.functionState(state), indent, strings.Join(groups, " · "))
		}
	}
}

func inFull(f function.Status) string {
	s := f.Name.Label()
	if where := report.Where(f); where != "" {
		s += " (" + where + ")"
	}
	if s += ": " + f.Summary; !f.LastSuccess.IsZero() {
		s += "; last success " + f.LastSuccess.Format(time.RFC3339)
	}
	return s
}

// functionState writes a state as a label: a bad one in upper case.
func (t *text) functionState(s function.State) string {
	if !s.Bad() {
		return label(string(s), 0)
	}
	return t.painted(strings.ToUpper(string(s)), report.StatusOfFunction(s), len(indent))
}
