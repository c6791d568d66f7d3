package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed read_latency_slo.md
var readLatencySLODoc string

// ReadLatencySLO looks for reads that take longer than Kubernetes' SLO allows.
var ReadLatencySLO = &checks.Check{
	ID:        "apiserver-read-latency-slo",
	Component: collectors.APIServer,
	Title:     "read latency is within the Kubernetes SLO",
	Doc:       readLatencySLODoc,
	Observes:  condition.APISlow,
	Needs:     []collectors.Any{apiserver.Latency, apiserver.RequestStages, apiserver.WriteWait},
	Remedies: []checks.Remedy{
		{
			Title:   "list the requests in flight and their users",
			Command: "kubectl get --raw '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "find slow LIST requests in the logs",
			Command: `{logs kube-apiserver} | grep 'Trace\[.*"List"'`,
			Risk:    checks.ReadOnly,
		},
	},
	Run: readLatencySLO,
}

func readLatencySLO(p *checks.Pass) {
	for t, l := range checks.Each(p, apiserver.Latency) {
		single := checks.JudgeLatency(l.Single.All, sloLimits(singleReadSLO)...)
		many := checks.JudgeLatency(l.Many.All, sloLimits(listSLO)...)
		worst, of, what := single, l.Single, "single-object read latency"
		if many.Status > single.Status {
			worst, of, what = many, l.Many, "LIST latency"
		}
		if worst.Status == checks.Unknown {
			p.Nothing(t, "no read request in the window")
			continue
		}
		f := p.Judge(t, worst.Status, "%s %s", what, threshold.DescribeLatency(worst, "request")).
			Saw(apiserver.Latency, "read from", l.Family, "", "").Number("count", single.Count+many.Count)
		if worst.Status == checks.OK {
			f.WithCause("%s", both(single, many))
		} else {
			f.Note(checks.NoteReason, "%s", slowest(of, worst))
		}
		if l.Whole {
			f.Note(checks.NoteCaveat, withWaitRemark)
		}
		timeline.Measured(f, worst.Basis)
		for _, x := range []struct {
			name string
			v    checks.LatencyVerdict
		}{{"single reads", single}, {"lists", many}} {
			if x.v.Status == checks.Unknown {
				continue
			}
			f.SawAmount(apiserver.Latency, x.name+" above "+checks.BucketName(x.v.Edge),
				checks.RatioOf(x.v.Above/x.v.Count), checks.RatioOf(x.v.Limit.Share), x.v.Limit.Source).
				Number("p99 "+x.name, x.v.P99.Value)
			f.SampledLatency(x.v)
		}
		splitSLI(p, f.Measure(condition.Latency, worst.P99.Value), l, of.All.Window, worst, false)
		if op, _, _, ok := of.Worst(worst.Edge, worst.Basis == checks.OverWindow); ok && worst.Status != checks.OK {
			f.With(condition.Resource, op.Resource).With(condition.Verb, op.Verb)
		}
	}
}

// both says how long the two kinds of reads took, neither too long.
func both(single, many checks.LatencyVerdict) string {
	switch {
	case many.Status == checks.Unknown:
		return "single reads: " + single.String() + "; no lists"
	case single.Status == checks.Unknown:
		return "lists: " + many.String() + "; no single reads"
	}
	return "single reads: " + single.String() + "; lists: " + many.String()
}
