package planview

import (
	"fmt"
	"io"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/remediate"
)

// A caller is a finding that calls for a cure.
type caller struct {
	report.Also
	cause string // what explains it; empty of a problem
}

// callers lists by recipe the findings that call for it: the problems, then
// what they explain, which may have a cure where its cause has none.
func callers(rep *report.Report) map[string][]caller {
	by := map[string][]caller{}
	add := func(f caller) {
		i := slices.IndexFunc(suite.All(), func(c *checks.Check) bool { return c.ID == f.Check })
		if i < 0 {
			return
		}
		seen := map[string]bool{}
		for _, r := range suite.All()[i].Remedies {
			if r.Recipe != "" && !seen[r.Recipe] {
				by[r.Recipe], seen[r.Recipe] = append(by[r.Recipe], f), true
			}
		}
	}
	for _, p := range rep.Problems {
		add(caller{report.Also{Check: p.Check, Target: p.Target, Status: p.Status, Summary: p.Summary}, ""})
		for _, s := range p.Also {
			add(caller{s, ""})
		}
	}
	for _, p := range rep.Problems {
		for _, s := range p.Symptoms {
			add(caller{report.Also{Check: s.Check, Target: s.Target, Status: s.Status, Summary: s.Summary}, string(p.Check)})
		}
	}
	return by
}

// WriteRecipes lists the recipes that address a report's findings, then all recipes.
func WriteRecipes(w io.Writer, c command.Connection, rep *report.Report) {
	by := callers(rep)
	fmt.Fprintf(w, "status %s: %s; ktriage can fix:\n", rep.Status, checks.Count(len(rep.Problems), "problem"))
	found := false
	// Whoever takes the first is to cure a cause, not what it brings about.
	recipes := slices.Clone(remediate.Recipes)
	slices.SortStableFunc(recipes, func(a, b *remediate.Recipe) int {
		after := func(r *remediate.Recipe) int {
			if len(by[r.ID]) > 0 && by[r.ID][0].cause == "" {
				return 0
			}
			return 1
		}
		return after(a) - after(b)
	})
	for _, r := range recipes {
		for i, p := range by[r.ID] {
			if i == 0 {
				found = true
				fmt.Fprintf(w, "\n  %s\n    %s\n", c.Command("ktriage fix "+r.ID), r.Title)
			}
			fmt.Fprintf(w, "    for %s: %s: %q\n", p.Check, p.Target, p.Summary)
			if p.cause != "" {
				fmt.Fprintf(w, "      caused by %s: fix that first\n", p.cause)
			}
		}
	}
	if !found {
		fmt.Fprintln(w, "  none")
	}
	fmt.Fprintln(w, "\nall recipes:")
	for _, r := range remediate.Recipes {
		fmt.Fprintf(w, "  %-20s %s\n", r.ID, r.Title)
	}
}
