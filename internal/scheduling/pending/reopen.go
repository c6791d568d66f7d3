package pending

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/fit"
	"github.com/ktriage/ktriage/internal/kube"
)

// Reopening returns the steps that take back the latest closure, for a group that finds every node closed. They replace the
// group's own steps if its example is a poor guide to that outage: it was waiting before, or would not fit on an open node either.
// For example, they lift a cordon without cutting a request that was always too large. There are none if that closure is not certain.
func (g Group) Reopening() (steps []checks.Remedy, replacesOwn bool) {
	if g.Verdict == nil || g.isDedicated == nil {
		return nil, false
	}
	workers := g.ordinaryWorkers()
	closed, at := closedLast(workers)
	hasOwnObstacle := !slices.ContainsFunc(g.near, func(n fit.Group) bool { return len(n.Nodes) > 0 && g.isOnlyClosed(n.Nodes[0]) })
	waitedBefore := !g.Since.IsZero() && at.After(g.Since.Add(time.Second))
	changes := g.nodeEditor.lift(workers, closed, at)
	// The model's change would open only one node that was closed twice, or one that was closed earlier.
	misleads := len(changes) > 1 || (len(changes) == 1 && g.isOverlooked(closed[0].Name))
	if (!hasOwnObstacle && !waitedBefore && !misleads) || (!at.IsZero() && g.Since.Sub(at) > closedLongAgo) {
		return nil, false
	}
	for _, c := range changes {
		if at.IsZero() && len(closed) > 1 {
			c = c.unlessClosedApart()
		}
		for _, step := range c.settled().remedies() {
			step.Then = len(steps) > 0
			steps = append(steps, step)
		}
	}
	return steps, len(steps) > 0 || (hasOwnObstacle && waitedBefore)
}

// isOverlooked reports whether the example would fit on a closed node that is not among its candidates.
func (g Group) isOverlooked(node string) bool {
	isCandidate := g.isCandidate(node)
	g.near = g.Verdict.Groups
	return !isCandidate && g.isOnlyClosed(node)
}

// ordinaryWorkers returns the nodes that take any pod when they are open.
func (g Group) ordinaryWorkers() []*corev1.Node {
	return slices.DeleteFunc(workersAmong(g.nodeEditor.nodes), func(node *corev1.Node) bool {
		return isLeaving(node) || slices.ContainsFunc(closingTaints(node), func(t fit.Taint) bool {
			return t.Key == fargate || reserves(t.Key) || g.isDedicated(node.Name, t)
		})
	})
}

// closingTaints returns the taints that keep pods off a node, other than those of a cordon and of the control plane.
func closingTaints(node *corev1.Node) (taints []fit.Taint) {
	for _, t := range node.Spec.Taints {
		if t.Effect != corev1.TaintEffectPreferNoSchedule && t.Key != corev1.TaintNodeUnschedulable && !kube.IsControlPlaneTaint(t.Key) {
			taints = append(taints, fit.Taint{Key: t.Key, Value: t.Value, Effect: string(t.Effect)})
		}
	}
	return taints
}

// closedLast returns the nodes that the latest operation has closed, and its time. If no time is known, it returns all closed nodes.
func closedLast(nodes []*corev1.Node) (closed []*corev1.Node, at time.Time) {
	closedAt := map[*corev1.Node]time.Time{}
	for _, node := range nodes {
		switch {
		case node.Spec.Unschedulable:
			closedAt[node] = lastWritten(node, cordonField)
		case len(closingTaints(node)) > 0:
			closedAt[node] = lastWritten(node, taintsField)
		default:
			continue
		}
		if closed = append(closed, node); closedAt[node].After(at) {
			at = closedAt[node]
		}
	}
	return slices.DeleteFunc(closed, func(node *corev1.Node) bool { return at.Sub(closedAt[node]) > closedTogether }), at
}

// lift returns the changes that open some workers. A taint is removed only if every worker has it, or was cordoned before
// the others were closed: a taint on some of them may reserve those, or mark a fault.
func (e nodeEditor) lift(workers, closed []*corev1.Node, at time.Time) (changes []Change) {
	if len(closed) == 0 {
		return nil
	}
	closed = closed[:min(len(closed), mostReopened)]
	if cordoned := namesOf(closed, func(node *corev1.Node) bool { return node.Spec.Unschedulable }); len(cordoned) > 0 {
		changes = append(changes, e.uncordon("uncordon "+nodesNamed(cordoned), cordoned...))
	}
	var lifted []string
	for _, t := range closingTaints(closed[0]) {
		has := func(node *corev1.Node) bool {
			return slices.ContainsFunc(node.Spec.Taints, func(own corev1.Taint) bool { return own.Key == t.Key })
		}
		isSpared := func(node *corev1.Node) bool {
			return !has(node) && !(node.Spec.Unschedulable && at.Sub(lastWritten(node, cordonField)) > closedTogether)
		}
		if slices.Contains(lifted, t.Key) || slices.ContainsFunc(workers, isSpared) {
			continue
		}
		lifted = append(lifted, t.Key)
		names := namesOf(closed, has)
		changes = append(changes, e.untaint("remove taint "+t.Key+" from "+nodesNamed(names), fit.Taint{Key: t.Key}, names...).unless(meantToRepel))
	}
	return changes
}

func namesOf(nodes []*corev1.Node, keep func(*corev1.Node) bool) (names []string) {
	for _, node := range nodes {
		if keep(node) {
			names = append(names, node.Name)
		}
	}
	slices.Sort(names)
	return names
}

func nodesNamed(names []string) string {
	if len(names) == 1 {
		return "node " + names[0]
	}
	return "nodes " + checks.List(names, 3)
}
