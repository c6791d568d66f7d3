package scheduler

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed client_throttled.md
var clientThrottledDoc string

// ClientThrottled looks for schedulers that hold themselves back.
var ClientThrottled = &checks.Check{
	ID:        "scheduler-client-throttled",
	Component: collectors.Scheduler,
	Title:     "no scheduler is throttled by its client rate limit",
	Doc:       clientThrottledDoc,
	Observes:  condition.ClientThrottled,
	Needs:     []collectors.Any{scheduler.Elected.Throttle, scheduler.Elected.Instances},
	Remedies: []checks.Remedy{
		{
			Title:   "raise clientConnection.qps and burst (default 50 and 100) in the --config file and restart",
			Command: "{flags kube-scheduler --config}",
			Risk:    checks.Disruptive,
			Where:   effect.Node,
		},
	},
	Run: clientThrottled,
}

// throttleLimit is experience; no number is published.
var throttleLimit = checks.Limit{Seconds: 0.5, Share: 0.01, Status: checks.Warning, Source: errorsSource}

func clientThrottled(p *checks.Pass) {
	for t, l := range leases.EachRunning(p, scheduler.Elected, scheduler.Elected.Throttle) {
		v := checks.JudgeLatency(l, throttleLimit)
		if v.Status == checks.Unknown || v.Basis == checks.OverLifetime {
			p.Nothing(t, "sent no request in the window")
			continue
		}
		out := p.Judge(t, v.Status, "client-side throttling delay: %s", v).
			Saw(scheduler.Elected.Throttle, "p99", checks.Quantile(v.P99), checks.Seconds(throttleLimit.Seconds), throttleLimit.Source).
			Saw(scheduler.Elected.Throttle, "above the limit", fmt.Sprintf("%.0f of %.0f", v.Above, v.Count), checks.Percent(throttleLimit.Share), "").
			Measure(condition.Latency, v.P99.Value)
		out.SampledLatency(v)
	}
}
