package pending

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// A closure is the latest operation that has cordoned or tainted workers.
type closure struct {
	nodes  []*corev1.Node
	taints []string  // the keys of those that it has added
	at     time.Time // zero if no node's time is known
}

// Reopening returns the steps that take back the latest closure, for a group that finds every node closed. They replace the
// group's own steps if its example is a bystander: it was waiting long before, or would not fit on an open node either.
// For example, they lift a cordon without cutting a request that was always too large. There are none if that closure is not certain.
func (g Group) Reopening() (steps []checks.Remedy, replacesOwn bool) {
	if g.Verdict == nil || g.isTolerated == nil {
		return nil, false
	}
	last, isCertain := g.lastClosure()
	hasOwnObstacle := !slices.ContainsFunc(g.near, func(n fit.Group) bool { return len(n.Nodes) > 0 && g.isOnlyClosed(n.Nodes[0]) })
	var waitedBefore time.Duration // the closure; negative if the pod came later
	if !last.at.IsZero() && !g.Since.IsZero() {
		waitedBefore = last.at.Sub(g.Since)
	}
	changes := g.nodeEditor.takeBack(last)
	if !isCertain || len(changes) == 0 {
		return nil, hasOwnObstacle && waitedBefore > time.Second
	}
	isBystander := hasOwnObstacle || waitedBefore > closedLongAgo
	// The model opens only one node that was closed twice. It also prefers an old cordon, or a toleration, to a new taint beside them.
	isOwnPartial := len(changes) > 1 || len(g.Changes) == 0 || !g.Changes[0].restores || !g.isCandidate(last.nodes[0].Name)
	isVictim := !last.at.IsZero() && -closedTogether <= waitedBefore && waitedBefore <= time.Second && g.fitsAfter(last)
	if waitedBefore < -closedLongAgo || !(isBystander || (isVictim && isOwnPartial)) {
		return nil, false
	}
	for _, c := range changes {
		if last.at.IsZero() && len(last.nodes) > 1 {
			c = c.unlessClosedApart()
		}
		for _, step := range c.settled().remedies() {
			step.Then = len(steps) > 0
			steps = append(steps, step)
		}
	}
	return steps, true
}

// fitsAfter reports whether the example has a node once a closure is taken back.
func (g Group) fitsAfter(c closure) bool {
	remains := func(f fit.Failure) bool {
		isLifted := f.Taint != nil && (f.Taint.Key == corev1.TaintNodeUnschedulable || slices.Contains(c.taints, f.Taint.Key))
		return !isLifted && f.Plugin != fit.NodeUnschedulable
	}
	return slices.ContainsFunc(g.Verdict.Groups, func(n fit.Group) bool {
		return slices.Contains(n.Nodes, c.nodes[0].Name) && !slices.ContainsFunc(n.Failures, remains)
	})
}

// lastClosure is not certain if a worker has failed, or got a taint of its own, well after it.
func (g Group) lastClosure() (last closure, isCertain bool) {
	workers := workersAmong(g.nodeEditor.nodes)
	last.taints = g.commonTaints(workers)
	closedAt := map[*corev1.Node]time.Time{}
	var otherwiseClosed time.Time
	for _, node := range workers {
		keys, staysClosed := closingTaints(node), g.nodeEditor.staysClosed(node)
		isOwn := func(key string) bool { return !slices.Contains(last.taints, key) && !g.isTolerated(key) }
		switch {
		case node.Spec.Unschedulable && !staysClosed && !isPool(node) && slices.ContainsFunc(keys, isOwn): // it is in quarantine
			continue
		case node.Spec.Unschedulable && !staysClosed:
			closedAt[node] = lastWritten(node, cordonField)
		case !staysClosed && slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(last.taints, key) }):
			closedAt[node] = lastWritten(node, taintsField)
		default:
			if at := lastWritten(node, taintsField); (staysClosed || len(keys) > 0 && !isPool(node)) && at.After(otherwiseClosed) {
				otherwiseClosed = at
			}
			continue
		}
		if last.nodes = append(last.nodes, node); closedAt[node].After(last.at) {
			last.at = closedAt[node]
		}
	}
	last.nodes = slices.DeleteFunc(last.nodes, func(node *corev1.Node) bool { return last.at.Sub(closedAt[node]) > closedTogether })
	last.nodes = last.nodes[:min(len(last.nodes), mostReopened)]
	last.taints = slices.DeleteFunc(last.taints, func(key string) bool { // some cordoned nodes may have a taint of their own
		return slices.ContainsFunc(last.nodes, func(node *corev1.Node) bool { return !slices.Contains(closingTaints(node), key) })
	})
	return last, otherwiseClosed.Sub(last.at) <= closedTogether
}

// commonTaints returns the keys of the taints that reserve no node: no workload tolerates them, and all workers have them,
// apart from pools and nodes that were cordoned long before. A taint on some of them may mark a fault.
func (g Group) commonTaints(workers []*corev1.Node) (keys []string) {
	count, added := map[string]int{}, map[string]time.Time{}
	for _, node := range workers {
		for _, key := range closingTaints(node) {
			if at := lastWritten(node, taintsField); at.After(added[key]) {
				added[key] = at
			}
			if count[key]++; count[key] == min(2, len(workers)) {
				keys = append(keys, key)
			}
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool {
		isSpared := func(node *corev1.Node) bool {
			cordoned := lastWritten(node, cordonField)
			isRetired := node.Spec.Unschedulable && !cordoned.IsZero() && added[key].Sub(cordoned) > closedLongAgo
			return !slices.Contains(closingTaints(node), key) && !isRetired && !isPool(node)
		}
		isAutomatic := kube.IsManagedTaint(key) || kube.IsAutoscalerTaint(key) || key == fargate
		return isAutomatic || reserves(key) || g.isTolerated(key) || slices.ContainsFunc(workers, isSpared)
	})
}

// closingTaints returns the keys of the taints that keep pods off a node, other than those of a cordon and of the control plane.
func closingTaints(node *corev1.Node) (keys []string) {
	for _, t := range node.Spec.Taints {
		isOrdinary := t.Key != corev1.TaintNodeUnschedulable && !kube.IsControlPlaneTaint(t.Key)
		if isOrdinary && t.Effect != corev1.TaintEffectPreferNoSchedule && !slices.Contains(keys, t.Key) {
			keys = append(keys, t.Key)
		}
	}
	return keys
}

func isPool(node *corev1.Node) bool {
	return !isLeaving(node) && slices.ContainsFunc(closingTaints(node), func(key string) bool { return reserves(key) || key == fargate })
}

func (e nodeEditor) takeBack(c closure) (changes []Change) {
	if len(c.nodes) == 0 {
		return nil
	}
	if names := namesOf(c.nodes, func(node *corev1.Node) bool { return node.Spec.Unschedulable }); len(names) > 0 {
		changes = append(changes, e.uncordon("uncordon "+nodesNamed(names), names...))
	}
	for _, key := range c.taints {
		names := namesOf(c.nodes, func(*corev1.Node) bool { return true })
		changes = append(changes, e.untaint("remove taint "+key+" from "+nodesNamed(names), fit.Taint{Key: key}, names...).unless(meantToRepel))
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
