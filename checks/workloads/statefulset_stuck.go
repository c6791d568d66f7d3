package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rollout"
)

//go:embed statefulset_stuck.md
var statefulSetStuckDoc string

// StatefulSetStuck looks for StatefulSets that have been less than they should be for long.
var StatefulSetStuck = &checks.Check{
	ID:        "statefulset-stuck",
	Component: collectors.Controllers,
	Title:     "every StatefulSet has its pods ready and its rollouts done",
	Doc:       statefulSetStuckDoc,
	Observes:  condition.WorkloadUnavailable,
	Needs:     []collectors.Any{controllers.StatefulSets, rollout.StatefulSets},
	Remedies: []checks.Remedy{
		{
			Title:   "show the StatefulSet's status and events",
			Command: "kubectl -n {ns} describe statefulset {obj}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "list the namespace's events",
			Command: "kubectl -n {ns} get events --sort-by=.lastTimestamp",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.StatefulSets, words{
			ok:     "has been incomplete and unchanged for 15m",
			source: "kubernetes-mixin KubeStatefulSetReplicasMismatch, KubeStatefulSetUpdateNotRolledOut",
			grave:  true,

			rollouts: rollout.StatefulSets,
		})
	},
}
