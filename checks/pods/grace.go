package pods

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/autoscaler"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// graceOf is the grace period of the pod that has waited longest in a group.
func graceOf(g pods.Group, wait time.Duration) timeline.Grace {
	return timeline.Grace{Age: g.Oldest, Undated: g.Undated > 0, Wait: wait}
}

// overdue is how many pods of a group to report, given how many are known to be late.
func overdue(g pods.Group, late int) int {
	if late == 0 {
		return g.Count
	}
	return late
}

// upTo says how long a group has waited, if anything is known of that.
func upTo(g pods.Group) string {
	switch {
	case g.Oldest < time.Second:
		return ""
	case g.Undated == 0 && g.Count == 1:
		return " for " + checks.Span(g.Oldest)
	case g.Undated == 0:
		return " for up to " + checks.Span(g.Oldest)
	}
	return " for at least " + checks.Span(g.Oldest)
}

// placementGrace is the grace period of unschedulable pods. It is longer, and applies to more reasons, if an autoscaler may add a node.
func placementGrace(p *checks.Pass, g pods.Group) timeline.Grace {
	grace := graceOf(g, brief)
	// A DaemonSet's pod belongs to one node, so no other node helps it.
	autoscaled := autoscaler.For(p, g.Example) != "" && exampleOf(p, g).Owner.Kind != "DaemonSet"
	switch events, _ := checks.One(p, pods.LateTrails); { // without them, a node may be on its way
	case awaitsAutoscaler(g):
		autoscaled = true
		grace.Wait, grace.Undated = firm, false // such a taint is brief, so the message was written while the nodes were changing
	case autoscaled && events.IsWhole && !events.AddsAnyNode():
		grace.Wait = autoscalerReacts
	case autoscaled:
		grace.Wait = firm
	}
	if grace.Waiting() { // the rest is costly
		grace.Futile = blockerOf(p, g).cause == condition.StorageClassMissing || !autoscaled && noNodeWillFit(p, g)
	}
	return grace
}

// awaitsAutoscaler reports whether the scheduler's message shows a node that an autoscaler is adding or removing, and the
// other nodes only lack room.
func awaitsAutoscaler(g pods.Group) bool {
	inTransit, full := false, false
	for _, r := range g.Reasons {
		switch {
		case kube.IsAutoscalerTaint(r.TaintKey()):
			inTransit = true
		case r.Kind == pods.Resources:
			full = true
		case !kube.IsControlPlaneTaint(r.TaintKey()):
			return false
		}
	}
	return inTransit && full
}

// noNodeWillFit reports whether every node is ruled out by something that does not clear by itself.
func noNodeWillFit(p *checks.Pass, g pods.Group) bool {
	if h, _ := checks.One(p, nodes.Conditions); h.All > 0 && h.Failing == h.All {
		return true
	}
	return !slices.ContainsFunc(g.Reasons, func(r pods.Reason) bool {
		switch {
		case r.Kind == pods.Resources:
			return !exceedsNodes(p, exampleOf(p, g))
		case r.Kind == pods.Taint && r.TaintKey() == "": // the message does not name it
			taints, gap := checks.One(p, nodes.Taints)
			return gap != nil || slices.ContainsFunc(taints, func(t nodes.Taint) bool {
				return t.Keeps(g.Tolerations) && kube.IsManagedTaint(t.Key)
			})
		}
		return !r.Permanent()
	})
}

// exceedsNodes reports whether a pod requests more than any node that lacks room for it could offer when empty.
func exceedsNodes(p *checks.Pass, w pods.Waiter) bool {
	world, _ := checks.One(p, placement.Seen) // large clusters and pasted messages have none
	i := slices.IndexFunc(world.Pods, func(x *corev1.Pod) bool { return x.Namespace == w.Namespace && x.Name == w.Name })
	if i < 0 || len(world.Nodes) == 0 {
		return w.Said.ExceedsNodes() || slices.ContainsFunc(w.Explain(world.SeenNodes, nil), func(r pods.Reason) bool {
			return r.Kind == pods.Resources && r.Detail != ""
		})
	}
	model, tooSmall := fit.New(world.Cluster), false
	for _, n := range world.Nodes {
		failures := model.Node(world.Pods[i], n.Name)
		if slices.ContainsFunc(failures, func(f fit.Failure) bool { return f.Resource != nil && f.Resource.Requested > f.Resource.Allocatable }) {
			tooSmall = true
		} else if !slices.ContainsFunc(failures, func(f fit.Failure) bool { return f.Taint != nil || pods.Shorten(f.Reason).Permanent() }) {
			return false
		}
	}
	return tooSmall
}
