package functions

import (
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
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
	Needs:     append([]collectors.Any{functions.Pods, controllers.Work, cluster.Clock, cluster.Instances}, blockers...),
	Remedies: []checks.Remedy{
		{Title: "show the warning Events", Command: "kubectl get events -A --field-selector type=Warning", Risk: checks.ReadOnly},
		{Title: "read the controller manager's log", Command: "{logs kube-controller-manager}", Risk: checks.ReadOnly},
	},
}, reconcile)

// manyChanges is how many unseen changes are a backlog, and not the back-off of single objects (heuristic).
const manyChanges = 10

func reconcile(p *checks.Pass, t collectors.Target) string {
	if blocked(p, t, condition.ReconcileFails, condition.Controllers) {
		return ""
	}
	// A status update is no success, because a controller that cannot create pods writes one too.
	a, gap := checks.One(p, functions.Pods)
	work, _ := checks.One(p, controllers.Work)
	// deployment-generation-lag reports the changes that have waited for over a minute.
	reported := slices.ContainsFunc(work.Generations, func(b controllers.Backlog) bool { return b.Behind > 0 })
	restarting := clock.Server(p).Sub(lastStart(p, cluster.RoleControllers, cluster.RoleAPIServer)) < controllers.Patience
	if late := changedBefore(work.Recent, clock.Server(p).Add(-sharedSettle)); len(late) >= manyChanges && !reported && !restarting {
		p.Warn(t, "%s have waited over %s for their controller, such as %s %s",
			checks.Count(len(late), "new or changed workload"), checks.Span(sharedSettle), late[0].Kind, late[0].Name)
		return ""
	}
	for _, x := range changedBefore(work.Recent, clock.Server(p).Add(-inFlight)) {
		if !a.Created.At.After(x.At) {
			return fmt.Sprintf("%s %s has waited %s for its controller", x.Kind, x.Name, checks.Span(clock.Server(p).Sub(x.At)))
		}
	}
	return lately(p, t, a.Created, gap, "created by its controller", cluster.RoleControllers)
}

func changedBefore(all []controllers.Change, limit time.Time) []controllers.Change {
	return slices.DeleteFunc(slices.Clone(all), func(x controllers.Change) bool { return !x.At.Before(limit) })
}
