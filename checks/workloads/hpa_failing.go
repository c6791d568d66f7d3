package workloads

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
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
			lag:  "waiting to be reconciled for the first time",
			ok:   "waits for its controller",
			note: explainMetricsAPI,
		})
	},
}

// explainMetricsAPI gives an API that is registered the time to start. Nothing will install a missing one.
func explainMetricsAPI(_ *checks.Pass, v *checks.Verdict, h controllers.Held) {
	api := h.Metrics
	if api.Group == "" {
		return
	}
	v.Quote(checks.Quote{Text: api.Message, Paraphrased: true}).With(condition.Group, api.Group)
	timeline.Grace{Age: h.Oldest, Wait: controllers.Patience, Futile: api.Missing}.Apply(v)
	if !api.Missing {
		return
	}
	provider := "a metrics adapter that serves " + api.Group
	if api.Group == controllers.ResourceMetrics {
		provider = "metrics-server, which serves " + api.Group
	}
	v.Blames(condition.MetricsAPIMissing).Remedy(checks.Remedy{
		Title: "install " + provider + "; the autoscalers then start to change their workloads' replicas", Risk: checks.Disruptive,
	})
}
