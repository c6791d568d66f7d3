package controllers

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/model/timeline"
)

//go:embed client_throttled.md
var clientThrottledDoc string

// ClientThrottled looks for controller managers that hold themselves back.
var ClientThrottled = &checks.Check{
	ID:        "kcm-client-throttled",
	Component: collectors.Controllers,
	Title:     "no controller manager is throttled by its client rate limit",
	Doc:       clientThrottledDoc,
	Observes:  condition.ClientThrottled,
	Needs:     []collectors.Any{controllers.Elected.Throttle, controllers.Elected.Leads, controllers.Elected.Instances},
	Remedies: []checks.Remedy{
		{Title: "show the controller manager's flags", Command: "{args kube-controller-manager}", Risk: checks.ReadOnly},
		{
			Title:   "raise the client rate limit (default 20 QPS, burst 30); this restarts it",
			Command: "{flags kube-controller-manager --kube-api-qps, --kube-api-burst}",
			Risk:    checks.Disruptive,
			Where:   effect.Node,
		},
	},
	Run: clientThrottled,
}

// throttleLimit is experience; no number is published.
var throttleLimit = checks.Limit{Seconds: 1, Share: 0.01, Status: checks.Warning, Source: expertLimit}

func clientThrottled(p *checks.Pass) {
	for t, l := range leases.EachRunning(p, controllers.Elected, controllers.Elected.Throttle) {
		if lead, gap := checks.Of(p, controllers.Elected.Leads, t); gap == nil && lead.Leads && initialSync(lead.Since) {
			p.Nothing(t, "became leader only %s ago and is in its initial sync", checks.Span(lead.Since))
			continue
		}
		v := checks.JudgeLatency(l, throttleLimit)
		if v.Status == checks.Unknown {
			p.Nothing(t, "sent no request in the window")
			continue
		}
		out := p.Judge(t, v.Status, "client-side throttling delay: %s", v).
			SawAmount(controllers.Elected.Throttle, "p99", checks.SecondsOf(v.P99.Value).As("%s", checks.Quantile(v.P99)), checks.SecondsOf(throttleLimit.Seconds), throttleLimit.Source).
			SawAmount(controllers.Elected.Throttle, "above the limit", checks.RatioOf(v.Above/v.Count).As("%.0f of %.0f", v.Above, v.Count),
				checks.RatioOf(throttleLimit.Share), "").
			Measure(condition.Latency, v.P99.Value)
		timeline.Measured(out, v.Basis)
		out.SampledLatency(v)
	}
}
