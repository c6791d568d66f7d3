package etcd

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed grpc_slow.md
var grpcSlowDoc string

// GRPCSlow looks for kinds of requests that clients of etcd wait for.
var GRPCSlow = &checks.Check{
	ID:        "etcd-grpc-slow",
	Component: collectors.Etcd,
	Title:     "etcd's gRPC requests are fast",
	Doc:       grpcSlowDoc,
	Observes:  condition.EtcdSlow,
	Needs:     slices.Concat([]collectors.Any{etcd.CallMetrics}, suspects, demand),
	Remedies: []checks.Remedy{
		{
			Title:   "list the slow requests",
			Command: "{log etcd 2000} | grep 'took too long' | tail -20",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{callWarnAt, rangeCriticalAt, txnCriticalAt},
	Run:        grpcSlow,
}

const (
	callWarn       = 0.15
	callWarnSource = "etcd-mixin etcdGRPCRequestsSlow"
	rangeCritical  = 3.0
	txnCritical    = 5.0
	callCritSource = "cluster-etcd-operator etcdGRPCRequestsSlow"
)

var (
	callWarnAt      = checks.NewThreshold("warn", checks.InSeconds, callWarn, "p99 latency of any method", callWarnSource)
	rangeCriticalAt = checks.NewThreshold("range-critical", checks.InSeconds, rangeCritical, "p99 Range latency", callCritSource)
	txnCriticalAt   = checks.NewThreshold("txn-critical", checks.InSeconds, txnCritical, "p99 Txn latency", callCritSource)
)

// callLimits are those of a method, worst first. Only for the two by which a
// Kubernetes control plane lives is there a limit at which it fails.
func callLimits(method string) []checks.Limit {
	warn := checks.Limit{At: callWarnAt, Seconds: callWarn, Share: 0.01, Status: checks.Warning, Source: callWarnSource}
	switch method {
	case "Range":
		return []checks.Limit{{At: rangeCriticalAt, Seconds: rangeCritical, Share: 0.01, Status: checks.Critical, Source: callCritSource}, warn}
	case "Txn":
		return []checks.Limit{{At: txnCriticalAt, Seconds: txnCritical, Share: 0.01, Status: checks.Critical, Source: callCritSource}, warn}
	}
	return []checks.Limit{warn}
}

func grpcSlow(p *checks.Pass) {
	for m, c := range checks.Each(p, etcd.CallMetrics) {
		var worst judged
		var method string
		for _, call := range c.By {
			j := judge(call.Latency, p.Limits(callLimits(call.Method)))
			if j.Status == checks.Unknown {
				continue
			}
			switch {
			case method == "", j.Status.Severity() > worst.Status.Severity(),
				j.Status == worst.Status && j.P99.Value > worst.P99.Value:
				worst, method = j, call.Method
			}
		}
		if method == "" {
			p.Nothing(m, "no requests in the window")
			continue
		}
		v := p.Judge(m, worst.Status, "%s latency %s", method, worst).Mark("method=" + method)
		v.Saw(etcd.CallMetrics, "told by", c.Family, "", "")
		worst.evidence(v, etcd.CallMetrics)
		if worst.Status.Bad() && worst.Basis == checks.OverWindow {
			findBottleneck(p, m).addTo(v)
			loaded(p, v, m)
		}
	}
}
