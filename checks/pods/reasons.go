package pods

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
)

// severalPods is the subject of a finding whose target names a reason, and whose cause counts the pods.
var severalPods = condition.Ref{Kind: "Pod"}

// describe says of the largest groups what keeps them from nodes.
func describe(groups []pods.Group) string {
	const most = 3
	var out []string
	for _, g := range groups[:min(len(groups), most)] {
		s := because(g) + example(g)
		if len(groups) > 1 {
			s = fmt.Sprintf("%d for %s", g.Count, s)
		}
		out = append(out, s)
	}
	if more := len(groups) - most; more > 0 {
		out = append(out, fmt.Sprintf("and %s more", checks.Count(more, "reason")))
	}
	return strings.Join(out, ", ")
}

func example(g pods.Group) string { return " (" + podName(g.Example) + ")" }

// podName writes NAMESPACE/NAME. A pod that a file does not name is known by its FILE:LINE, which no real name can be.
func podName(id string) string {
	if _, name, _ := strings.Cut(id, "/"); strings.Contains(name, ":") {
		return "the pod in " + name
	}
	return strings.TrimPrefix(id, "/")
}

// because writes the relevant reasons of a group's example: "insufficient cpu on 3 of 5
// nodes, untolerated taint {a: b} on 2".
func because(g pods.Group) string {
	const most = 3
	var out []string
	reasons := pods.Relevant(g.Reasons)
	for i, r := range reasons[:min(len(reasons), most)] {
		of := ""
		if i == 0 && g.Nodes > 0 {
			of = fmt.Sprintf("%d of %s", r.Nodes, checks.Count(g.Nodes, "node"))
		}
		out = append(out, r.Words(of))
	}
	return strings.Join(out, ", ")
}

// explain replaces the scheduler's reasons with the constraints of each group's example.
func explain(p *checks.Pass, groups []pods.Group) {
	taints, _ := checks.One(p, nodes.Taints)
	world, _ := checks.One(p, placement.Seen) // large clusters have none, and the pod alone tells much
	for i, g := range groups {
		if w := exampleOf(p, g); len(w.Said.Reasons) > 0 {
			groups[i].Reasons = w.Explain(world.SeenNodes, taints)
		}
	}
}
