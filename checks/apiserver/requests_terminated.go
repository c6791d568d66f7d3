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

//go:embed requests_terminated.md
var requestsTerminatedDoc string

// RequestsTerminated looks for instances that cut requests short to protect
// themselves.
var RequestsTerminated = &checks.Check{
	ID:        "apiserver-requests-terminated",
	Component: collectors.APIServer,
	Title:     "API servers do not terminate requests",
	Doc:       requestsTerminatedDoc,
	Observes:  condition.APITimeouts,
	Needs:     []collectors.Any{apiserver.Terminations, apiserver.Requests},
	Remedies: []checks.Remedy{
		{
			Title:   "list the queued requests and their users, to explain the 429s",
			Command: "kubectl get --raw '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "find the slow step in the request traces, to explain the 504s",
			Command: `{logs kube-apiserver} | grep -E 'Timeout or abort|Trace\['`,
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{terminatedWarnAt, timedOutWarnAt},
	Run:        requestsTerminated,
}

const (
	// Of all requests and those cut short added up, though the former include
	// the latter. Source: kubernetes-mixin, KubeAPITerminatedRequests (20%, for
	// 5 min).
	terminatedWarn   = 0.20
	terminatedSource = "kubernetes-mixin KubeAPITerminatedRequests"
	// Requests that ran into their time limit. No public source: it ends at
	// warning.
	timedOutWarn   = 0.05
	timedOutSource = "project default"
)

var (
	terminatedWarnAt = checks.NewThreshold("warn", checks.InRatio, terminatedWarn, "of all requests that are terminated", terminatedSource)
	timedOutWarnAt   = checks.NewThreshold("timed-out", checks.InRatio, timedOutWarn, "of all requests that time out", timedOutSource)
)

func requestsTerminated(p *checks.Pass) {
	for t, tr := range checks.Each(p, apiserver.Terminations) {
		all, gap := checks.Of(p, apiserver.Requests, t)
		if gap != nil {
			p.Unknown(t, gap)
			continue
		}
		any := func(apiserver.Row) bool { return true }
		n, _ := count(all, any)
		k, basis := count(tr, any)
		late, _ := count(tr, func(r apiserver.Row) bool { return r.Code == "504" })
		write := func(r apiserver.Row) bool { return r.Write() && r.Stored() }
		writes, _ := count(all, func(r apiserver.Row) bool { return write(r) && r.Code != "504" })
		lateWrites, _ := count(tr, func(r apiserver.Row) bool { return write(r) && r.Code == "504" })
		writes += lateWrites
		if n+k == 0 {
			p.Nothing(t, "no request in the window")
			continue
		}
		status, limit, source := checks.OK, p.At(terminatedWarnAt), terminatedSource
		switch {
		case metrics.Exceeds(n+k, k, p.At(terminatedWarnAt)):
			status = checks.Warning
		case metrics.Exceeds(n+k, late, p.At(timedOutWarnAt)):
			status, limit, source = checks.Warning, p.At(timedOutWarnAt), timedOutSource
		case metrics.Exceeds(writes, lateWrites, p.At(timedOutWarnAt)): // reads and probes would dilute them
			top, errors := most(tr, write)
			v := p.Warn(t, "%s timed out %s", shareOf(lateWrites, writes, "write"), over(tr.Elapsed, tr.Uptime)).
				Note(checks.NoteReason, "%s", mostly(top, errors)).
				SawAmount(apiserver.Terminations, "504/writes", checks.RatioOf(lateWrites/writes), checks.RatioOf(p.At(timedOutWarnAt)), timedOutSource).
				Measure(condition.Ratio, lateWrites/writes).With(condition.Code, "504")
			timeline.Measured(v, basis)
			continue
		}
		top, errors := most(tr, any)
		v := p.Judge(t, status, "the server terminated %s %s", shareOf(k, max(n, k), "request"), over(tr.Elapsed, tr.Uptime)).
			Note(checks.NoteReason, "%s", mostly(top, errors)).
			SawAmount(apiserver.Terminations, "cut short/(all+cut short)", checks.RatioOf(k/(n+k)), checks.RatioOf(limit), source).
			SawAmount(apiserver.Terminations, "504/(all+cut short)", checks.RatioOf(late/(n+k)), checks.RatioOf(p.At(timedOutWarnAt)), timedOutSource).
			Measure(condition.Ratio, k/(n+k)).Number("timed out", late/(n+k)).With(condition.Code, top.Code)
		timeline.Measured(v, basis)
		if status == checks.OK {
			v.Sampled(n+k, k, p.At(terminatedWarnAt)).Sampled(n+k, late, p.At(timedOutWarnAt))
		}
	}
}
