package text

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// functions lists what the control plane does and fails to do. With -v it says how each is known.
func functions(s *layout.Screen, all []function.Status, depth answer.Depth) {
	table := layout.Table{Title: "What works", Prose: true}
	for _, f := range all {
		note := strings.TrimPrefix(report.Where(f), string(f.State)+" ")
		if depth == answer.Verbose {
			if note != "" {
				note += "; "
			}
			if note += f.Summary; !f.LastSuccess.IsZero() {
				note += "; last success " + f.LastSuccess.Format(time.RFC3339)
			}
		}
		state := layout.Cell{Text: string(f.State), Tone: part.Tone(report.StatusOfFunction(f.State))}
		table.Rows = append(table.Rows, []layout.Cell{{Text: f.Name.Noun()}, state, {Text: note}})
	}
	s.Gap()
	s.Table(table)
}
