package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed error_budget_burn.md
var errorBudgetBurnDoc string

// ErrorBudgetBurn looks at failed and slow requests together, as the objective of
// 99% counts them.
var ErrorBudgetBurn = &checks.Check{
	ID:        "apiserver-error-budget-burn",
	Component: collectors.APIServer,
	Title:     "API servers stay within their 1% error budget",
	Doc:       errorBudgetBurnDoc,
	Observes:  condition.APIDegraded,
	Needs:     []collectors.Any{apiserver.Latency, apiserver.Requests},
	Remedies: []checks.Remedy{
		{
			Title:   "count 5xx responses by resource and verb",
			Command: `kubectl get --raw /metrics | grep -E '^apiserver_request_total.*code="5' | sort -k2 -g -r | head`,
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{burnWarnAt, burnFastAt},
	Run:        errorBudgetBurn,
}

const (
	// The objective is 99%. An error budget of 30 days is spent in a tenth of
	// that, and in two days, at these rates; kubernetes-mixin asks for them over
	// hours, so that in one window they are a warning and no more.
	burnWarn     = 0.03
	burnFast     = 0.144
	budgetSource = "kubernetes-mixin KubeAPIErrorBudgetBurn: 3 and 14.4 times 1%"
	// The latencies that the objective gives a request.
	burnSingle = 1.0
	burnMany   = 30.0
)

var (
	burnWarnAt = checks.NewThreshold("warn", checks.InRatio, burnWarn, "of all requests that fail or are slow", budgetSource)
	burnFastAt = checks.NewThreshold("fast", checks.InRatio, burnFast, "of all requests that fail or are slow", budgetSource)
)

func errorBudgetBurn(p *checks.Pass) {
	for t, l := range checks.Each(p, apiserver.Latency) {
		traffic, gap := checks.Of(p, apiserver.Requests, t)
		if gap != nil {
			p.Unknown(t, gap)
			continue
		}
		counted := func(r apiserver.Row) bool { return r.Ordinary() && r.InSLO() && (r.Read() || r.Write()) }
		total, basis := count(traffic, counted)
		failed, _ := count(traffic, func(r apiserver.Row) bool { return counted(r) && r.Failed() })
		slow := late(l.Writes.All, burnSingle) + late(l.Single.All, burnSingle) + late(l.Many.All, burnMany)
		if total == 0 {
			p.Nothing(t, "no requests covered by the SLO in the window")
			continue
		}
		bad := min(total, failed+slow)
		when := "in " + checks.Span(traffic.Elapsed)
		if basis == checks.OverLifetime {
			when = "since it started"
		}
		s, limit := checks.OK, p.At(burnWarnAt)
		switch {
		case metrics.Exceeds(total, bad, p.At(burnFastAt)):
			s, limit = checks.Warning, p.At(burnFastAt)
		case metrics.Exceeds(total, bad, p.At(burnWarnAt)):
			s = checks.Warning
		}
		v := p.Judge(t, s, "of %s %s, %.0f failed and %.0f were slow", checks.Count(total, "request"), when, failed, slow).
			SawAmount(apiserver.Requests, "failed or slow", threshold.ShareOf(bad, total), checks.RatioOf(limit), budgetSource).
			Number("burn", bad/total/0.01).Number("failed", failed).Number("slow", slow)
		timeline.Measured(v, basis)
		if s == checks.OK {
			v.Sampled(total, bad, p.At(burnWarnAt))
		} else {
			v.WithEffect("that uses up the error budget of a 99%% SLO %.1f times as fast as allowed", bad/total/0.01)
		}
	}
}

// late counts the requests above a limit, in the window or, without one, over
// the lifetime.
func late(l metrics.Latency, limit float64) float64 {
	h := l.Window
	if l.Elapsed == 0 {
		h = l.Lifetime
	}
	if h.Count == 0 {
		return 0
	}
	n, _ := h.Above(limit)
	return n
}
