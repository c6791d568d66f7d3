package proof

import (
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

// addStuckNodes tells the nodes that may have a problem's fault from those that have another. The run has seen the cause only
// on the nodes that it has visited, so the others can be a problem of their own, with the same symptom and about as old.
func (x *Proof) addStuckNodes(rep *report.Report, startPods function.Status, p report.Problem) {
	own := nodesOf(p)
	for _, other := range rep.Problems {
		hasCondition := func(s report.Symptom) bool { return s.Condition == other.Condition }
		isAlike := other.Condition == p.Condition || slices.ContainsFunc(p.Symptoms, hasCondition)
		if isAlike && !x.isOlder(other) {
			continue
		}
		for _, node := range nodesOf(other) {
			if node != "" && !slices.Contains(own, node) && !slices.Contains(x.ExcusedNodes, node) {
				x.ExcusedNodes = append(x.ExcusedNodes, node)
			}
		}
	}
	x.StuckNodes = x.stuckIn(startPods)
}

func (x Proof) stuckIn(startPods function.Status) (nodes []string) {
	for _, n := range startPods.Nodes {
		if n.State.Bad() && !slices.Contains(x.ExcusedNodes, n.Node) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// testStuckNodes names the nodes on which pods still do not start, and reports whether there is one.
// A test pod that has started on a node outweighs the errors of older pods there.
func (x Proof) testStuckNodes(seen Observation) (Test, bool) {
	i := slices.IndexFunc(seen.Report.Functions, func(f function.Status) bool { return f.Name == function.StartPods })
	if !x.IsOfNodes || i < 0 {
		return Test{}, false
	}
	left := slices.DeleteFunc(x.stuckIn(seen.Report.Functions[i]), func(node string) bool {
		return slices.ContainsFunc(seen.Canaries, func(r canary.Result) bool {
			return r.Node == node && tryWith(function.StartPods, r).State == Passes
		})
	})
	if len(left) == 0 {
		return Test{}, false
	}
	return Test{State: Better, Text: "new pods still do not start on " + checks.List(left, maxNodes), otherNode: left[0]}, true
}
