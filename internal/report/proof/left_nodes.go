package proof

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/function"
)

// A nodeCount divides the nodes on which a problem's cause was seen by whether they still have it.
type nodeCount struct{ repaired, left []string }

// countNodes leaves out the nodes whose state is not known.
func (x Proof) countNodes(seen Observation) (count nodeCount) {
	for _, f := range x.Causes {
		if f.Viewpoint == "" || !x.isTested(f) {
			continue
		}
		// A broken CNI file is only information on a node where no pod waits.
		isUnchanged := f.Summary != "" && seen.Report.Find(f.Check, f.Target).Summary == f.Summary
		switch state := f.test(seen).State; {
		case state == Fails, isUnchanged:
			count.left = append(count.left, f.Viewpoint)
		case state == Passes:
			count.repaired = append(count.repaired, f.Viewpoint)
		}
	}
	count.left = slices.Compact(slices.Sorted(slices.Values(count.left)))
	count.repaired = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(count.repaired))), func(node string) bool {
		return slices.Contains(count.left, node)
	})
	return count
}

// withLeftNodes counts the nodes that still have the fault, if others are repaired. That is an improvement of the pods'
// start, whatever still fails elsewhere, unless a test pod has failed on a repaired node.
func (x Proof) withLeftNodes(tests []Test, seen Observation) []Test {
	count := x.countNodes(seen)
	if !x.IsOfNodes || len(count.left) == 0 || len(count.repaired) == 0 {
		return tests
	}
	summary := Test{Kind: OfCause, State: Better, Text: fmt.Sprintf("the fault is gone on %s, and is left on %d: %s",
		checks.Count(len(count.repaired), "node"), len(count.left), checks.List(count.left, maxNodes))}
	failsWhereRepaired := func(r canary.Result) bool {
		return slices.Contains(count.repaired, r.Node) && tryWith(function.StartPods, r).State == Fails
	}
	if slices.ContainsFunc(seen.Canaries, failsWhereRepaired) {
		return tests
	}
	isOfLeftNodes := func(t Test) bool { return t.State != Passes }
	return append([]Test{summary}, slices.DeleteFunc(tests, isOfLeftNodes)...)
}
