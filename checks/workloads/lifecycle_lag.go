package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed lifecycle_lag.md
var lifecycleLagDoc string

// LifecycleLag looks for nodes whose state the controller manager has not taken
// note of.
var LifecycleLag = &checks.Check{
	ID:        "node-lifecycle-lag",
	Component: collectors.Controllers,
	Title:     "the node lifecycle controller keeps up",
	Doc:       lifecycleLagDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{controllers.Lifecycle},
	Remedies: []checks.Remedy{
		{
			Title:   "check the controller manager's leader lease",
			Command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "list the nodes' readiness and taints",
			Command: "kubectl get nodes -o " +
				`custom-columns='NODE:.metadata.name,READY:.status.conditions[?(@.type=="Ready")].status,` +
				"TAINTS:.spec.taints[*].key'",
			Risk: checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Lifecycle, words{
			lag: "waiting for an update by the node lifecycle controller",
			ok:  "awaits the node lifecycle controller",
		})
	},
}
