// Package vitals says what each component is doing, well or ill: the numbers
// an operator asks for first. It judges nothing; checks do.
package vitals

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// A Vital is one number.
type Vital struct {
	Component collectors.Component `json:"component"`
	Target    collectors.Target    `json:"target"`
	Name      string               `json:"name"`         // "fsync p99", "qps"
	Of        string               `json:"of,omitempty"` // the part of the target that it measures: a queue, a verb
	Value     float64              `json:"value"`
	Unit      string               `json:"unit"` // "s", "B", "1/s", "%", or "" for a count
	Basis     checks.Basis         `json:"basis"`
	// AtLeast says that the number is a lower bound: a quantile beyond the
	// last bucket.
	AtLeast bool `json:"atLeast,omitempty"`
	// Below is the edge of the lowest bucket, if the number is a quantile within it. The true value can be far lower.
	Below float64 `json:"below,omitempty"`
	// Buckets is the histogram behind a quantile,
	// over the period that Basis names, from the
	// first non-empty bucket to the last.
	Buckets []Bucket `json:"buckets,omitempty"`
	// Limit is the cluster's own limit for the number, such as the
	// duration after which a lease expires. Omitted if there is none.
	Limit float64 `json:"limit,omitempty"`
	// Threshold is the warning threshold of the check that evaluates the number, in
	// the same unit. Left out where there is none.
	Threshold float64 `json:"threshold,omitempty"`
	// Text accompanies the number, such as the holder of a lease.
	Text string `json:"text,omitempty"`
}

// A Bucket counts the observations of a histogram above the bucket before it,
// and up to a limit in the unit of the vital.
type Bucket struct {
	Over  float64 `json:"over"`
	UpTo  float64 `json:"upTo,omitempty"` // left out of the last, which has no limit
	Count float64 `json:"count"`
}

// A Group reads the vitals of one component. What a fact does not know is left
// out: the checks say why.
type Group struct {
	Component collectors.Component
	Needs     []collectors.Any
	Read      func(s *collectors.Snapshot, add func(Vital))
}

// groups lists the vitals of all components, in the order of a report.
var groups = []Group{etcdGroup, apiserverGroup, schedulerGroup, controllersGroup, leasesGroup}

// onNode lists those of a run on a node, whose facts its checks have asked for.
var onNode = []Group{hostGroup}

// Facts returns the facts that the vitals of a cluster need.
func Facts() []collectors.Any {
	var out []collectors.Any
	for _, g := range groups {
		out = append(out, g.Needs...)
	}
	return append(out, budget.Facts...)
}

// Read returns the vitals of a snapshot and its budgets, by component, in the order in which
// each group gives them. A group that panics gives none.
func Read(s *collectors.Snapshot, budgets ...budget.Budget) []Vital {
	var out []Vital
	for _, g := range slices.Concat(groups, onNode) {
		out = append(out, read(g, s, budgets...)...)
	}
	return out
}

func read(g Group, s *collectors.Snapshot, budgets ...budget.Budget) (out []Vital) {
	defer func() {
		if recover() != nil {
			out = nil
		}
	}()
	add := func(v Vital) {
		v.Component = g.Component
		out = append(out, v)
	}
	g.Read(s, add)
	addBudgets(budgets, g.Component, add)
	return slices.Clip(out)
}
