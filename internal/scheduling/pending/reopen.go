package pending

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/fit"
	"github.com/ktriage/ktriage/internal/kube"
)

// Reopening returns the steps that end an outage in which all nodes are closed, if the example would not fit on an open node
// either. That other obstacle is no part of the outage: a cordon is lifted without cutting a request that was always too large.
func (g Group) Reopening() []checks.Remedy {
	isOnlyClosed := func(n fit.Group) bool { return len(n.Nodes) > 0 && g.isOnlyClosed(n.Nodes[0]) }
	if g.Verdict == nil || g.isDedicated == nil || slices.ContainsFunc(g.near, isOnlyClosed) {
		return nil
	}
	g.near = slices.Clone(g.Verdict.Groups) // the nodes that this pod does not select are closed to other pods
	workers := slices.DeleteFunc(slices.Clone(g.near), func(n fit.Group) bool { return standingOf(n) == controlPlane })
	if len(workers) == 0 {
		workers = g.near
	}
	for _, n := range workers {
		for _, f := range n.Failures {
			if c, ok := g.lift(f, n.Nodes); ok {
				return c.settled().remedies()
			}
		}
	}
	return nil
}

// lift returns the change that removes a cordon or an administrator's taint from the nodes that got it at the same time.
func (g Group) lift(f fit.Failure, nodes []string) (Change, bool) {
	if len(nodes) == 0 {
		return Change{}, false
	}
	e := fit.Edit{Kind: fit.Uncordon, Object: fit.Ref{Kind: "Node", Name: nodes[0]}}
	if f.Plugin != fit.NodeUnschedulable {
		if t := f.Taint; t == nil || isAutomatic(t.Key) || g.isDedicated(nodes[0], *t) {
			return Change{}, false
		}
		e.Kind, e.Taint = fit.RemoveTaint, f.Taint
	}
	closed, _ := g.closedAlike(e)
	if len(closed) == 0 {
		return Change{}, false
	}
	e.Object.Name = closed[0]
	if c, ok := g.reopening(fit.Change{Edits: []fit.Edit{e}}); ok {
		return c, true
	}
	if e.Kind == fit.Uncordon {
		return g.nodeEditor.uncordon("uncordon node "+closed[0], closed[0]), true
	}
	return g.nodeEditor.untaint("remove taint "+e.Taint.Key+" from node "+closed[0], *e.Taint, closed[0]).unless(meantToRepel), true
}

// isAutomatic reports whether a taint is set by Kubernetes, an installer or an autoscaler.
func isAutomatic(taint string) bool {
	return kube.IsManagedTaint(taint) || kube.IsAutoscalerTaint(taint) || kube.IsControlPlaneTaint(taint) || taint == fargate
}
