package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed throttled.md
var throttledDoc string

// Throttled looks for clients that are told to come back later.
var Throttled = &checks.Check{
	ID:        "apiserver-429",
	Component: collectors.APIServer,
	Title:     "API servers do not throttle clients (429)",
	Doc:       throttledDoc,
	Observes:  condition.APIThrottling,
	Needs:     []collectors.Any{apiserver.Requests},
	Remedies: []checks.Remedy{
		{
			Title:   "count APF rejections by FlowSchema",
			Command: "kubectl get --raw /metrics | grep '^apiserver_flowcontrol_rejected_requests_total'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check whether a watch cache is initializing",
			Command: "{logs kube-apiserver} | grep -E 'reinitializing|storage is'",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{throttledWarnAt},
	Run:        throttled,
}

const (
	// Any 429 is worth knowing; a share like that of errors is worth a warning.
	// No public source gives a critical threshold.
	throttledWarn   = errorsWarn
	throttledSource = errorsWarnSource
)

var throttledWarnAt = checks.NewThreshold("warn", checks.InRatio, throttledWarn, "of all requests that return 429", throttledSource)

func throttled(p *checks.Pass) {
	for t, tr := range checks.Each(p, apiserver.Requests) {
		judged := func(r apiserver.Row) bool { return !r.Health() && !r.Aggregated() }
		n, basis := count(tr, judged)
		k, _ := count(tr, func(r apiserver.Row) bool { return judged(r) && r.Throttled() })
		if n == 0 {
			p.Nothing(t, "no request in the window")
			continue
		}
		status := checks.OK
		switch {
		case metrics.Exceeds(n, k, p.At(throttledWarnAt)):
			status = checks.Warning
		case k > 0 && basis == checks.OverWindow:
			status = checks.Info
		}
		top, errors := most(tr, apiserver.Row.Throttled)
		v := p.Judge(t, status, "the server throttled %s with HTTP 429 %s", shareOf(k, n, "request"), over(tr.Elapsed, tr.Uptime)).
			Note(checks.NoteReason, "%s", mostly(top, errors)).
			SawAmount(apiserver.Requests, "429", checks.RatioOf(k/n), checks.RatioOf(p.At(throttledWarnAt)), throttledSource).
			Measure(condition.Ratio, k/n).Number("throttled", k)
		timeline.Measured(v, basis)
		if status != checks.OK {
			v.With(condition.Resource, top.Resource).With(condition.Verb, top.Verb)
		}
		if status == checks.Info {
			v.Sampled(n, k, p.At(throttledWarnAt))
		}
	}
}
