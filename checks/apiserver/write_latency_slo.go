package apiserver

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed write_latency_slo.md
var writeLatencySLODoc string

// WriteLatencySLO looks for writes that take longer than Kubernetes' SLO allows.
var WriteLatencySLO = &checks.Check{
	ID:        "apiserver-write-latency-slo",
	Component: collectors.APIServer,
	Title:     "writes take less than a second",
	Doc:       writeLatencySLODoc,
	Observes:  condition.APISlow,
	Needs:     []collectors.Any{apiserver.Latency, apiserver.RequestStages, apiserver.WriteWait},
	Remedies: []checks.Remedy{
		{
			Title:   "compare with etcd request latency",
			Command: "kubectl get --raw /metrics | grep -E '^etcd_request_duration_seconds_(sum|count)'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "find the slow step in the request traces",
			Command: `{logs kube-apiserver} | grep -A10 'Trace\['`,
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{writeSLOAt},
	Run:        writeLatencySLO,
}

const (
	// Source: Kubernetes SLO "API call latency": p99 of writes of one object
	// at most 1 s.
	writeSLO       = 1.0
	singleReadSLO  = 1.0
	listSLO        = 30.0 // over a namespace or the cluster
	sloShare       = 0.01
	sloSource      = "Kubernetes SLO, API call latency"
	burnShare      = 0.144 // as errorsCritical: slow requests burn the same budget
	burnSource     = errorsCriticalSource
	withWaitRemark = "the latency includes webhooks and queueing"
)

var writeSLOAt = checks.NewThreshold("write", checks.InSeconds, writeSLO, "p99 write latency", sloSource)

// sloLimits are the limits of one SLO.
func sloLimits(seconds float64) []checks.Limit {
	return []checks.Limit{
		{Seconds: seconds, Share: burnShare, Status: checks.Critical, Source: burnSource},
		{Seconds: seconds, Share: sloShare, Status: checks.Warning, Source: sloSource},
	}
}

func writeLatencySLO(p *checks.Pass) {
	for t, l := range checks.Each(p, apiserver.Latency) {
		v := checks.JudgeLatency(l.Writes.All, sloLimits(p.At(writeSLOAt))...)
		if v.Status == checks.Unknown {
			p.Nothing(t, "no write request in the window")
			continue
		}
		f := p.Judge(t, v.Status, "write latency %s", threshold.DescribeLatency(v, "write")).
			Note(checks.NoteDetail, "%s", slowest(l.Writes, v)).
			SawAmount(apiserver.Latency, "writes above "+checks.BucketName(v.Edge),
				checks.RatioOf(v.Above/v.Count), checks.RatioOf(v.Limit.Share), v.Limit.Source).
			Saw(apiserver.Latency, "read from", l.Family, "", "").
			Measure(condition.Latency, v.P99.Value).Number("share", v.Above/v.Count).Number("count", v.Count)
		if l.Whole {
			f.Note(checks.NoteCaveat, withWaitRemark)
		}
		timeline.Measured(f, v.Basis)
		f.SampledLatency(v)
		splitSLI(p, f, l, l.Writes.All.Window, v, true)
		if op, _, _, ok := l.Writes.Worst(v.Edge, v.Basis == checks.OverWindow); ok && v.Status != checks.OK {
			f.With(condition.Resource, op.Resource).With(condition.Verb, op.Verb)
		}
	}
}

// slowest names the operation that has most of the slow requests, if there are any.
func slowest(d apiserver.Durations, v checks.LatencyVerdict) string {
	if op, above, x, ok := d.Worst(v.Edge, v.Basis == checks.OverWindow); ok && v.Above > 0 {
		n := x.Window.Count
		if v.Basis == checks.OverLifetime {
			n = x.Lifetime.Count
		}
		return fmt.Sprintf("the call that is slow most often is %s (%.0f of %.0f calls)", op, above, n)
	}
	return ""
}
