package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rollout"
)

//go:embed daemonset_stuck.md
var daemonSetStuckDoc string

// DaemonSetStuck looks for DaemonSets that do not run where they should, and for nodes that their controller has not taken up.
var DaemonSetStuck = &checks.Check{
	ID:        "daemonset-stuck",
	Component: collectors.Controllers,
	Title:     "every DaemonSet runs on every node that it should be on",
	Doc:       daemonSetStuckDoc,
	Observes:  condition.WorkloadUnavailable,
	Needs:     []collectors.Any{controllers.DaemonSets, rollout.DaemonSets, controllers.DaemonSetCrashes.Pods, controllers.DaemonSetCrashes.Logs},
	Remedies: []checks.Remedy{
		{
			Title:   "show the DaemonSet's status and events",
			Command: "kubectl -n {ns} describe daemonset {obj}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check the controller manager's leader lease",
			Command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.DaemonSets, words{
			lag:    "left with desiredNumberScheduled below the number of eligible nodes",
			ok:     "misses an eligible node",
			source: "kubernetes-mixin KubeDaemonSetRolloutStuck, KubeDaemonSetNotScheduled",
			grave:  true,

			rollouts: rollout.DaemonSets,
			crashes:  controllers.DaemonSetCrashes,
		})
	},
}
