package answer

import (
	"fmt"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/report"
)

// mostFurtherEdits is how many edits of further objects the default screen lists after a repair's first step.
const mostFurtherEdits = 2

// shortenEdits replaces the end of each long series of edits with one line that counts them.
func (rows Rows) shortenEdits(steps []report.Remedy) {
	isFurtherEdit := func(line Line) bool {
		if line.Number < 1 || line.Number > len(steps) {
			return false
		}
		step := steps[line.Number-1]
		return step.Then && step.Undo == effect.Journal && len(step.Nodes) == 0
	}
	var short []Line
	for rest := rows[Fix]; len(rest) > 0; {
		series := 0
		for series < len(rest) && isFurtherEdit(rest[series]) {
			series++
		}
		if series <= mostFurtherEdits+1 { // a count would take the place of only one step
			series = max(series, 1)
			short = append(short, rest[:series]...)
		} else {
			count := fmt.Sprintf("Then make %d more such edits. Add --full to see them.", series-mostFurtherEdits)
			short = append(short, rest[:mostFurtherEdits]...)
			short = append(short, Line{Text: count})
		}
		rest = rest[series:]
	}
	if len(short) > 0 {
		rows[Fix] = short
	}
}
