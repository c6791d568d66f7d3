package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed job_stuck.md
var jobStuckDoc string

// JobStuck looks for Jobs that no controller has begun, or whose ended pods it does not count.
var JobStuck = &checks.Check{
	ID:        "job-stuck",
	Component: collectors.Controllers,
	Title:     "every Job starts promptly and its finished pods are counted",
	Doc:       jobStuckDoc,
	Observes:  condition.WorkloadUnavailable,
	Needs:     []collectors.Any{controllers.Jobs},
	Remedies: []checks.Remedy{
		{Title: "show the Job's status and events", Command: "kubectl -n {ns} describe job {obj}", Risk: checks.ReadOnly},
		{
			Title:   "check the controller manager's leader lease",
			Command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Jobs, words{
			lag:    "waiting to start, or to have finished pods counted",
			ok:     "waits for its controller",
			source: "kubernetes-mixin KubeJobNotCompleted",
		})
	},
}
