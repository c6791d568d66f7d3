package apiserver

import (
	_ "embed"
	"fmt"
	"iter"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed fd_exhaustion.md
var fdExhaustionDoc string

// FDExhaustion looks for instances that run out of file descriptors, after
// which they accept no connection and reach no etcd.
var FDExhaustion = threshold.NewGauge(checks.Check{
	ID:        "apiserver-fd-exhaustion",
	Component: collectors.APIServer,
	Title:     "API servers have file descriptors left",
	Doc:       fdExhaustionDoc,
	Observes:  condition.LimitReached,
	Remedies: []checks.Remedy{
		{
			Title: "count connections by remote address",
			Command: "ss -tnp | grep pid={pid kube-apiserver}, | awk '{print $5}' | sed 's/:[0-9]*$//' | sort | uniq -c | " +
				"sort -rn | head",
			Risk:  checks.ReadOnly,
			Where: effect.Node,
		},
		{
			Title: "stop the client that leaks connections, or raise LimitNOFILE of the container runtime",
			Risk:  checks.Disruptive,
		},
	},
}, threshold.Gauge[apiserver.Process]{
	Input:    threshold.Input[apiserver.Process]{Fact: apiserver.Processes, Each: eachWithFDLimit},
	Field:    "open/max",
	Value:    fdUsage,
	Warn:     checks.NewThreshold("warn", checks.InRatio, 0.70, "of the file descriptor limit", fdSource),
	Critical: checks.NewThreshold("critical", checks.InRatio, 0.90, "of the file descriptor limit", fdSource),
	Cause: func(x apiserver.Process) string {
		return fmt.Sprintf("%.0f of %.0f file descriptors are open (%s)", x.OpenFDs, x.MaxFDs, threshold.RoundedPercent(fdUsage(x)))
	},
	Annotate: func(v *checks.Verdict, x apiserver.Process) {
		v.SawAmount(apiserver.Processes, "open", checks.CountOf(x.OpenFDs), checks.CountOf(x.MaxFDs), "process_max_fds").
			Measure(condition.Used, fdUsage(x))
	},
})

// Source: prometheus/node_exporter node-mixin, NodeFileDescriptorLimit.
const fdSource = "node-mixin NodeFileDescriptorLimit"

func fdUsage(x apiserver.Process) float64 { return x.OpenFDs / x.MaxFDs }

// eachWithFDLimit yields the instances that report their file descriptor limit, and reports the others as unknown.
func eachWithFDLimit(p *checks.Pass) iter.Seq2[collectors.Target, apiserver.Process] {
	return func(yield func(collectors.Target, apiserver.Process) bool) {
		for t, x := range checks.Each(p, apiserver.Processes) {
			if x.MaxFDs <= 0 {
				p.Unknown(t, collectors.AbsentMetric("process_max_fds"))
			} else if !yield(t, x) {
				return
			}
		}
	}
}
