package report

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A Rival is a finding that was considered as a cause of a problem, or of one of its symptoms.
type Rival struct {
	Check  checks.ID         `json:"check"`
	Target collectors.Target `json:"target"`
	// For is the finding that it could have caused.
	For diagnose.Hop `json:"for"`
	// Lost is "place", "kind", "time", "size" or "evidence".
	Lost diagnose.Misfit `json:"lost"`
}

// mostRivals keeps a report with many problems small.
const mostRivals = 8

// newRivals returns the rivals that came closest.
func newRivals(p diagnose.Problem) (out []Rival) {
	for _, r := range p.Rivals {
		out = append(out, Rival{r.Check, r.Target, diagnose.Hop{Check: r.For.Check, Target: r.For.Target}, r.Lost})
	}
	slices.SortStableFunc(out, func(a, b Rival) int { return cmp.Compare(b.Lost.Closeness(), a.Lost.Closeness()) })
	return out[:min(len(out), mostRivals)]
}

// ReasoningRows say why other findings are not the problem's cause, which results were revised,
// why it has its place in the report, and how its repair was chosen.
func (p Problem) ReasoningRows() (rows []Row) {
	for _, r := range p.Rivals {
		rows = append(rows, Row{Label: "rival", Text: string(r.Check) + " " + r.Target.String() + " was not taken for the cause of " +
			string(r.For.Check) + " " + r.For.Target.String() + ": " + r.Lost.Reason()})
	}
	for _, r := range p.Revisions {
		rows = append(rows, Row{Label: "revised", Text: r.Sentence()})
	}
	if p.Behind != "" {
		rows = append(rows, Row{Label: "order", Text: "after the problem above, because " + p.Behind.Reason()})
	}
	return append(rows, p.proposalRows()...)
}
