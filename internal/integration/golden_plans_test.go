package integration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"mvdan.cc/sh/v3/shell"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/report"
)

// plansText prints the plans that a live run would give a report, from a workstation.
// It also notes each step whose typed change is not what its printed command says.
func plansText(r report.Report) string {
	r.Problems = slices.Clone(r.Problems)
	r.AddPlans(report.Site{})
	var b strings.Builder
	for _, p := range r.Problems {
		for _, plan := range p.Plans {
			fmt.Fprintf(&b, "plan of steps %v: %s\n", plan.Steps, plan.Command)
			for _, i := range plan.Steps {
				b.WriteString(mismatchOf(p.Steps()[i], r.Cluster.ID))
			}
		}
	}
	return b.String()
}

func mismatchOf(step report.Remedy, clusterID string) (notes string) {
	for i, line := range strings.SplitN(step.Command, " && ", len(step.Fixes)) {
		applied := step.Fixes[i].Bound(clusterID)
		words, err := shell.Fields(line, nil)
		var printed command.Fix
		if err == nil {
			printed, err = command.DecodeFix(words[1:])
		}
		if err != nil || !cmp.Equal(printed, applied, cmpopts.EquateEmpty()) {
			notes += fmt.Sprintf("MISMATCH: %s applies %+v (%v)\n", line, applied.Action, err)
		}
	}
	return notes
}
