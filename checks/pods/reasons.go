package pods

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

// severalPods is the subject of a finding whose target names a reason, and whose cause counts the pods.
var severalPods = condition.Ref{Kind: "Pod"}

// describe lists groups of pods with their reasons.
func describe(p *checks.Pass, groups []pods.Group) string {
	const most = 3
	var out []string
	for _, g := range groups[:min(len(groups), most)] {
		out = append(out, fmt.Sprintf("for %s, %s", named(g.Count, g.Example, ""), because(p, g)))
	}
	if more := len(groups) - most; more > 0 {
		out = append(out, "other pods have "+checks.Count(more, "further reason"))
	}
	return strings.Join(out, "; ")
}

// named introduces some pods by an example: "pod shop/web", or "2 pods, such as shop/web".
// The end is added in the second form only.
func named(count int, example, end string) string {
	name := podName(example)
	switch {
	case count != 1:
		return fmt.Sprintf("%s, such as %s%s", checks.Count(count, "pod"), name, end)
	case isUnnamed(example):
		return name
	}
	return "pod " + name
}

// have starts a sentence about some pods: "pod shop/web has", or "2 pods, such as shop/web, have".
func have(count int, example string) string {
	if count == 1 {
		return named(count, example, ",") + " has"
	}
	return named(count, example, ",") + " have"
}

// been says for how long a group has been in a state.
func been(g pods.Group, state string) string {
	switch duration := upTo(g); {
	case duration != "":
		return have(g.Count, g.Example) + " been " + state + duration
	case g.Count == 1:
		return named(g.Count, g.Example, ",") + " is " + state
	}
	return named(g.Count, g.Example, ",") + " are " + state
}

// isUnnamed reports whether a file does not name a pod. The pod is then known by its FILE:LINE, which no real name can be.
func isUnnamed(id string) bool {
	_, name, _ := strings.Cut(id, "/")
	return strings.Contains(name, ":")
}

// podName writes NAMESPACE/NAME, or the place of a pod without a name.
func podName(id string) string {
	if _, name, _ := strings.Cut(id, "/"); isUnnamed(id) {
		return "the pod in " + name
	}
	return strings.TrimPrefix(id, "/")
}

// because says what keeps a group off the nodes, after [explain] has completed its reasons.
func because(p *checks.Pass, g pods.Group) string {
	w := exampleOf(p, g)
	if len(w.Said.Reasons) == 0 {
		w.Said = pods.Message{Nodes: g.Nodes, Reasons: g.Reasons}
	}
	world, _ := checks.One(p, placement.Seen) // as in explain
	return pending.Rejections(w, g.Reasons, world.SeenNodes)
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
