package proof

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// nodesOf returns the nodes that a problem names.
func nodesOf(p report.Problem) []string {
	named := []string{p.Subject.Node, p.Identity.Owner.Node}
	for _, part := range slices.Concat(p.Parts, p.Effects) {
		named = append(named, part.Owner.Node)
	}
	return named
}

// stuckNodes returns the nodes that may have a problem's fault. The run has seen its cause only on those that it has visited,
// so the others can be a problem of their own, with the same symptom.
func stuckNodes(rep *report.Report, startPods function.Status, p report.Problem) (nodes []string) {
	var ofOtherFaults []string
	for _, other := range rep.Problems {
		hasCondition := func(s report.Symptom) bool { return s.Condition == other.Condition }
		if other.ID != p.ID && other.Condition != p.Condition && !slices.ContainsFunc(p.Symptoms, hasCondition) {
			ofOtherFaults = append(ofOtherFaults, nodesOf(other)...)
		}
	}
	own := nodesOf(p)
	for _, n := range startPods.Nodes {
		if n.State.Bad() && (slices.Contains(own, n.Node) || !slices.Contains(ofOtherFaults, n.Node)) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// testStuckNodes counts the nodes on which pods still do not start. It reports false if there is none.
func (x Proof) testStuckNodes(seen Observation) (Test, bool) {
	i := slices.IndexFunc(seen.Report.Functions, func(f function.Status) bool { return f.Name == function.StartPods })
	if i < 0 {
		return Test{}, false
	}
	var left []string
	for _, n := range seen.Report.Functions[i].Nodes {
		hasStartedThere := func(r canary.Result) bool { return r.Node == n.Node && tryWith(function.StartPods, r).State == Passes }
		if n.State.Bad() && slices.Contains(x.StuckNodes, n.Node) && !slices.ContainsFunc(seen.Canaries, hasStartedThere) {
			left = append(left, n.Node)
		}
	}
	if len(left) == 0 {
		return Test{}, false
	}
	text := fmt.Sprintf("new pods still do not start on %d of %d nodes: %s", len(left), len(x.StuckNodes), checks.List(left, maxNodes))
	if len(left) == len(x.StuckNodes) {
		return Test{State: Fails, Text: text}, true
	}
	return Test{State: Better, Text: text, otherNode: left[0]}, true
}
