package etcd

import (
	"cmp"
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed grpc_failures.md
var grpcFailuresDoc string

// GRPCFailures looks for members that fail their clients' calls.
var GRPCFailures = &checks.Check{
	ID:        "etcd-grpc-failures",
	Component: collectors.Etcd,
	Title:     "etcd's gRPC requests succeed",
	Doc:       grpcFailuresDoc,
	Observes:  condition.EtcdRequestsFail,
	Needs:     []collectors.Any{etcd.AnswerMetrics, etcd.ServerMetrics},
	Remedies: []checks.Remedy{
		{
			Title:   "read etcd's warnings and errors",
			Command: `{log etcd 2000} | grep -E '"level":"(warn|error)"' | tail -20`,
			Risk:    checks.ReadOnly,
		},
		{Title: "check the leader, database size and alarms", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{failuresWarnAt, failuresCriticalAt},
	Run:        grpcFailures,
}

const (
	// etcd-mixin warns from 1% and calls 5% critical, each for minutes. Of a few
	// seconds, in which a leader may just have changed, OpenShift's half is taken.
	failuresWarn           = 0.01
	failuresSource         = "etcd-mixin etcdHighNumberOfFailedGRPCRequests"
	failuresCritical       = 0.50
	failuresCriticalSource = "cluster-etcd-operator etcdHighNumberOfFailedGRPCRequests"
	// failuresRate is below how many calls a second a share says nothing.
	// Source: openshift/cluster-etcd-operator.
	failuresRate = 2
)

// learnerRefuses is how a learner answers all but serializable reads: from 3.6
// on the first, before the second. Source: ErrGRPCNotSupportedForLearner of
// etcd/api/v3rpc/rpctypes.
var learnerRefuses = []string{"FailedPrecondition", "Unavailable"}

var (
	failuresWarnAt     = checks.NewThreshold("warn", checks.InRatio, failuresWarn, "of the calls of a method that fail", failuresSource)
	failuresCriticalAt = checks.NewThreshold("critical", checks.InRatio, failuresCritical, "of the calls of a method that fail", failuresCriticalSource)
)

func grpcFailures(p *checks.Pass) {
	for m, a := range checks.Each(p, etcd.AnswerMetrics) {
		// Each method by itself: among many reads no failed write would show.
		all, failed := map[string]float64{}, map[string]float64{}
		codes := map[string]etcd.Answer{}
		var total, bad, refused float64
		server, _ := checks.Of(p, etcd.ServerMetrics, m)
		mostOfOneCode := map[string]float64{} // by method
		for k, g := range a.By {
			n := g.Window
			if a.Elapsed == 0 {
				n = g.Lifetime
			}
			if server.Learner && slices.Contains(learnerRefuses, k.Code) {
				refused += n
				continue
			}
			all[k.Method] += n
			total += n
			if k.Failed() && n > 0 {
				failed[k.Method] += n
				bad += n
				if old, ok := codes[k.Method]; !ok || n > mostOfOneCode[k.Method] || (n == mostOfOneCode[k.Method] && k.Code < old.Code) {
					codes[k.Method], mostOfOneCode[k.Method] = k, n
				}
			}
		}
		seconds := cmp.Or(a.Elapsed, a.Uptime).Seconds()
		during := "in " + checks.Span(a.Elapsed)
		if a.Elapsed == 0 {
			during = "since it started"
		}
		if total == 0 && refused > 0 {
			p.Nothing(m, "learner rejected %s %s, as expected", checks.Count(refused, "call"), during)
			continue
		}
		if total == 0 {
			p.Nothing(m, "no gRPC calls %s", during)
			continue
		}
		status, worst := checks.OK, ""
		for method, k := range failed {
			s := checks.OK
			switch n := all[method]; {
			case seconds <= 0 || n/seconds < failuresRate:
			case a.Elapsed > 0 && metrics.Exceeds(n, k, p.At(failuresCriticalAt)):
				s = checks.Critical
			case metrics.Exceeds(n, k, p.At(failuresWarnAt)):
				s = checks.Warning
			}
			if s.Severity() > status.Severity() || worst == "" || s == status && (k > failed[worst] || k == failed[worst] && method < worst) {
				status, worst = s, method
			}
		}
		if worst == "" {
			p.OK(m, "none of %s failed %s", checks.Count(total, "call"), during)
			continue
		}
		k, n, code := failed[worst], all[worst], codes[worst].Code
		v := p.Judge(m, status, "%.0f of %s failed %s (%s), mostly with gRPC code %s", k, checks.Count(n, worst+" call"), during, checks.Percent(k/n), code)
		limit, source := p.At(failuresWarnAt), failuresSource
		if status == checks.Critical {
			limit, source = p.At(failuresCriticalAt), failuresCriticalSource
		}
		v.SawAmount(etcd.AnswerMetrics, worst+" failed", threshold.ShareOf(k, n), checks.RatioOf(limit), source).
			Number("failed", bad).With(condition.Code, code).Mark("method=" + worst)
		if a.Elapsed == 0 {
			timeline.Measured(v, checks.OverLifetime)
		}
		if status == checks.OK && a.Elapsed > 0 && n/seconds >= failuresRate {
			v.Sampled(n, k, p.At(failuresWarnAt))
		}
	}
}
