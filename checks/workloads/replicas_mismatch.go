package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rollout"
)

//go:embed replicas_mismatch.md
var replicasMismatchDoc string

// ReplicasMismatch looks for Deployments that have had too few pods for long.
var ReplicasMismatch = &checks.Check{
	ID:        "deployment-replicas-mismatch",
	Component: collectors.Controllers,
	Title:     "every Deployment has minimum availability",
	Doc:       replicasMismatchDoc,
	Observes:  condition.WorkloadUnavailable,
	Needs:     []collectors.Any{controllers.Deployments, rollout.Deployments, controllers.DeploymentCrashes.Pods, controllers.DeploymentCrashes.Logs},
	Remedies: []checks.Remedy{
		{
			Title:   "show the Deployment's status and events",
			Command: "kubectl -n {ns} describe deployment {obj}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "list the namespace's events",
			Command: "kubectl -n {ns} get events --sort-by=.lastTimestamp",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Deployments, words{
			ok:     "has lacked pods for 15m",
			source: "kubernetes-mixin KubeDeploymentReplicasMismatch",
			grave:  true,

			rollouts: rollout.Deployments,
			crashes:  controllers.DeploymentCrashes,
		})
	},
}
