package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed hpa_failing.md
var hpaFailingDoc string

// HPAFailing looks for autoscalers that nobody looks at or that have nothing to go by.
var HPAFailing = &checks.Check{
	ID:        "kcm-hpa-failing",
	Component: collectors.Controllers,
	Title:     "every HPA is reconciled and gets its metrics",
	Doc:       hpaFailingDoc,
	Observes:  condition.AutoscalingFailing,
	Needs:     []collectors.Any{controllers.Autoscalers},
	Remedies: []checks.Remedy{
		{
			Title:   "show the HPA's conditions and events",
			Command: "kubectl -n {ns} describe hpa {obj}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check that the metrics APIs are available",
			Command: "kubectl get apiservices | grep metrics",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		judge(p, controllers.Autoscalers, words{
			lag: "waiting to be reconciled for the first time",
			ok:  "waits for its controller",
		})
	},
}
