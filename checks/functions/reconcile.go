package functions

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
)

//go:embed reconcile.md
var reconcileDoc string

// Reconcile looks for what the workload controllers wrote lately.
var Reconcile = measure(&checks.Check{
	ID:        "function-reconcile",
	Component: collectors.Controllers,
	Title:     "the controllers act on changes",
	Doc:       reconcileDoc,
	Observes:  condition.ReconcileFails,
	Needs:     append([]collectors.Any{functions.Pods, cluster.Clock, cluster.Instances}, blockers...),
	Remedies: []checks.Remedy{
		{Title: "show the warning Events", Command: "kubectl get events -A --field-selector type=Warning", Risk: checks.ReadOnly},
		{Title: "read the controller manager's log", Command: "{logs kube-controller-manager}", Risk: checks.ReadOnly},
	},
}, reconcile)

func reconcile(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.ReconcileFails, condition.Controllers) {
		return ""
	}
	// A status update is no success, because a controller that cannot create pods writes one too.
	a, gap := checks.One(p, functions.Pods)
	return lately(p, t, a.Created, gap, "created by its controller", cluster.RoleControllers)
}
