package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed cronjob_missed.md
var cronJobMissedDoc string

// CronJobMissed looks for CronJobs that are not started at their times.
var CronJobMissed = &checks.Check{
	ID:        "cronjob-missed",
	Component: collectors.Controllers,
	Title:     "every CronJob runs on schedule",
	Doc:       cronJobMissedDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{controllers.CronJobs},
	Remedies: []checks.Remedy{
		{
			Title:   "show the schedule and the last run",
			Command: "kubectl -n {ns} get cronjob {obj} -o wide",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check the controller manager's leader lease",
			Command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.CronJobs, words{
			lag: "behind by three or more consecutive schedules",
			ok:  "missed three consecutive schedules",
		})
	},
}
