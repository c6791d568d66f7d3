// Package link decides whether a drift has to do with a problem, and says why.
//
// How much evidence that takes depends on the purpose.
// For example, a report can name a change for less than it takes to revert it. rules.go has the rows for each purpose.
// The first row whose tests all hold decides.
//
// The diagnosis itself blames a setting earlier, while it builds the problems.
// It uses the same windows of package drift.
package link

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/drift"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A Purpose is what a link is needed for.
type Purpose int

// The purposes.
const (
	// RevertChange takes back a setting or a file that the diagnosis does not blame.
	RevertChange Purpose = iota
	// RevertTracedObject takes back the last change of an object that the problem was traced to.
	RevertTracedObject
	// RevertServiceEdit takes back the edit of a systemd service's file.
	RevertServiceEdit
	// RepairCredential issues or restores a credential.
	RepairCredential
	// Mention names a change in the report, and offers no step.
	Mention
)

// A Strength is how closely a drift is tied to a problem.
type Strength int

// The strengths, from the weakest.
const (
	None Strength = iota
	// Circumstantial means that its time, its place or the function that it serves fits the failure.
	Circumstantial
	// Named means that a finding of the problem refers to it.
	Named
)

// A Link ties a drift to a problem. The zero Link ties nothing.
type Link struct {
	Strength Strength
	// Reason is a clause about the drift, such as "an error names it".
	Reason string
}

// Exists reports whether the drift is tied to the problem at all.
func (l Link) Exists() bool { return l.Strength != None }

// Of returns the link between a drift and a problem. now is the time of the run.
func Of(purpose Purpose, d drift.Drift, p diagnose.Problem, now time.Time) Link {
	rule := rules[purpose]
	if !slices.Contains(rule.kinds, d.Kind) {
		return Link{}
	}
	x := pair{drift: d, problem: p, now: now}
	for _, r := range rule.rows {
		if r.matches(x) {
			return Link{Strength: r.strength, Reason: r.reason}
		}
	}
	return Link{}
}

// A pair is a drift and a problem that it may have to do with.
type pair struct {
	drift   drift.Drift
	problem diagnose.Problem
	now     time.Time
}

// A test says whether something holds for a pair.
type test func(pair) bool

// A rule has the rows for one purpose, and the kinds of drift that they apply to.
type rule struct {
	kinds []drift.Kind
	rows  []row
}

// A row gives a link of some strength if all of its tests hold.
type row struct {
	strength Strength
	reason   string
	tests    []test
}

func (r row) matches(x pair) bool {
	return !slices.ContainsFunc(r.tests, func(holds test) bool { return !holds(x) })
}

func named(reason string, tests ...test) row { return row{Named, reason, tests} }

func circumstantial(reason string, tests ...test) row { return row{Circumstantial, reason, tests} }

// never excludes a pair from the rows below it.
func never(tests ...test) row { return row{tests: tests} }

func not(t test) test {
	return func(x pair) bool { return !t(x) }
}

func anyOf(tests ...test) test {
	return func(x pair) bool { return slices.ContainsFunc(tests, func(holds test) bool { return holds(x) }) }
}
