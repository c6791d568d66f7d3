package vitals

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// BudgetSuffix ends the names of the vitals that are parts of a mean latency.
const BudgetSuffix = " time"

// addBudgets gives the mean of each kind of work, and its stages from a millisecond on. Reads get only their mean.
func addBudgets(budgets []budget.Budget, component collectors.Component, add func(Vital)) {
	budgets = slices.Clone(budgets)
	slices.SortStableFunc(budgets, func(a, b budget.Budget) int { return cmp.Compare(b.Work, a.Work) }) // all writes before the reads
	for _, b := range budgets {
		isIdle := b.Work == budget.Sync && b.Seconds < 0.001 // as on a standby
		if b.Target.Component != component || isIdle {
			continue
		}
		name := string(b.Work) + BudgetSuffix
		add(Vital{Target: b.Target, Name: name, Value: b.Seconds, Unit: "s", Basis: checks.OverWindow, Text: b.Queue})
		for _, p := range b.Leaves() {
			if b.Work != budget.Read && p.Seconds >= 0.001 {
				add(Vital{Target: b.Target, Name: name, Of: string(p.Stage), Value: p.Seconds, Unit: "s", Basis: checks.OverWindow})
			}
		}
	}
}
