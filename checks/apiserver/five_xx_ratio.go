package apiserver

import (
	_ "embed"
	"path"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed five_xx_ratio.md
var fiveXXRatioDoc string

// FiveXXRatio looks for instances that answer requests with server errors.
var FiveXXRatio = &checks.Check{
	ID:        "apiserver-5xx-ratio",
	Component: collectors.APIServer,
	Title:     "API servers return few 5xx errors",
	Doc:       fiveXXRatioDoc,
	Observes:  condition.APIErrors,
	Needs:     []collectors.Any{apiserver.Requests},
	Remedies: []checks.Remedy{
		{
			Title:   "find the errors in the API server logs",
			Command: "{logs kube-apiserver} | grep -E 'resp=5|failed calling webhook|etcdserver|rpc error'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "count 5xx responses by resource and verb",
			Command: `kubectl get --raw /metrics | grep '^apiserver_request_total' | grep 'code="5'`,
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{errorsWarnAt, errorsCriticalAt},
	Run:        fiveXXRatio,
}

const (
	// Source: kubernetes-mixin, KubeClientErrors (1%).
	errorsWarn       = 0.01
	errorsWarnSource = "kubernetes-mixin KubeClientErrors"
	// A ratio by which a monthly error budget of 1% is gone in two days.
	// Source: kubernetes-mixin, KubeAPIErrorBudgetBurn (14.4 × 1%).
	errorsCritical       = 0.144
	errorsCriticalSource = "kubernetes-mixin KubeAPIErrorBudgetBurn"
	// An operation of which most requests fail is broken, however small its
	// part of all is.
	operationBroken = 0.5
)

var (
	errorsWarnAt     = checks.NewThreshold("warn", checks.InRatio, errorsWarn, "of all requests that return 5xx", errorsWarnSource)
	errorsCriticalAt = checks.NewThreshold("critical", checks.InRatio, errorsCritical, "of all requests that return 5xx", errorsCriticalSource)
)

func fiveXXRatio(p *checks.Pass) {
	for t, tr := range checks.Each(p, apiserver.Requests) {
		n, basis := count(tr, apiserver.Row.Ordinary)
		k, _ := count(tr, func(r apiserver.Row) bool { return r.Ordinary() && r.Failed() })
		if n == 0 {
			p.Nothing(t, "no request in the window")
			continue
		}
		status, limit, source := checks.OK, p.At(errorsWarnAt), errorsWarnSource
		switch {
		case metrics.Exceeds(n, k, p.At(errorsCriticalAt)):
			status, limit, source = checks.Critical, p.At(errorsCriticalAt), errorsCriticalSource
			if basis == checks.OverLifetime {
				status = checks.Warning // that may be long over
			}
		case metrics.Exceeds(n, k, p.At(errorsWarnAt)):
			status = checks.Warning
		}
		span := over(tr.Elapsed, tr.Uptime)
		top, errors := most(tr, apiserver.Row.Failed)
		if broken, of := brokenOperation(tr); status == checks.OK && broken.Code != "" {
			p.Warn(t, "%.0f of %.0f %s returned %s %s", broken.Window, of, broken.Operation, broken.Code, span).
				Note(checks.NoteDetail, "%s of all requests returned 5xx", checks.Percent(k/n)).
				SawAmount(apiserver.Requests, broken.Operation.String(), checks.RatioOf(broken.Window/of), checks.RatioOf(operationBroken), "").
				Measure(condition.Ratio, k/n).With(condition.Code, broken.Code).
				With(condition.Resource, path.Join(broken.Resource, broken.Subresource)).With(condition.Verb, broken.Verb)
			continue
		}
		v := p.Judge(t, status, "%s returned 5xx %s", shareOf(k, n, "request"), span).
			Note(checks.NoteReason, "%s", mostly(top, errors)).
			SawAmount(apiserver.Requests, "5xx", checks.RatioOf(k/n), checks.RatioOf(limit), source).
			Measure(condition.Ratio, k/n).Number("errors", k)
		timeline.Measured(v, basis)
		if status != checks.OK {
			v.With(condition.Code, top.Code).With(condition.Verb, top.Verb).
				With(condition.Resource, path.Join(top.Resource, top.Subresource))
		} else {
			v.Sampled(n, k, p.At(errorsWarnAt))
		}
		if passed, _ := count(tr, func(r apiserver.Row) bool { return !r.Ordinary() && !r.Health() && r.Failed() }); passed > 0 {
			v.SawAmount(apiserver.Requests, "5xx of long-running and aggregated requests, not judged", checks.CountOf(passed), checks.NoLimit, "")
		}
	}
}

// brokenOperation returns the operation of which more than half of the requests
// fail with one code, in the window, and how many requests it had.
func brokenOperation(tr apiserver.Traffic) (worst apiserver.Row, of float64) {
	if tr.Elapsed == 0 {
		return worst, 0
	}
	all := map[apiserver.Operation]float64{}
	for _, r := range tr.Rows {
		all[r.Operation] += r.Window
	}
	for _, r := range tr.Rows {
		n := all[r.Operation]
		if r.Ordinary() && r.Failed() && metrics.Exceeds(n, r.Window, operationBroken) && larger(r, worst) {
			worst, of = r, n
		}
	}
	return worst, of
}
