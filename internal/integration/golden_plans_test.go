package integration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/report"
)

// plansText prints the plans that a live run would give a report, from a workstation.
func plansText(r report.Report) string {
	r.Problems = slices.Clone(r.Problems)
	r.AddPlans(report.Site{})
	var b strings.Builder
	for _, p := range r.Problems {
		for _, plan := range p.Plans {
			fmt.Fprintf(&b, "plan of steps %v: %s\n", plan.Steps, plan.Command)
		}
	}
	return b.String()
}
