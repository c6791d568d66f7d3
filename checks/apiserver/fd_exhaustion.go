package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed fd_exhaustion.md
var fdExhaustionDoc string

// FDExhaustion looks for instances that run out of file descriptors, after
// which they accept no connection and reach no etcd.
var FDExhaustion = &checks.Check{
	ID:        "apiserver-fd-exhaustion",
	Component: collectors.APIServer,
	Title:     "API servers have file descriptors left",
	Doc:       fdExhaustionDoc,
	Observes:  condition.LimitReached,
	Needs:     []collectors.Any{apiserver.Processes},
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
	Thresholds: []*checks.Threshold{fdWarnAt, fdCriticalAt},
	Run:        fdExhaustion,
}

const (
	// Source: prometheus/node_exporter node-mixin, NodeFileDescriptorLimit.
	fdWarn     = 0.70
	fdCritical = 0.90
	fdSource   = "node-mixin NodeFileDescriptorLimit"
)

var (
	fdWarnAt     = checks.NewThreshold("warn", checks.InRatio, fdWarn, "of the file descriptor limit", fdSource)
	fdCriticalAt = checks.NewThreshold("critical", checks.InRatio, fdCritical, "of the file descriptor limit", fdSource)
)

func fdExhaustion(p *checks.Pass) {
	for t, x := range checks.Each(p, apiserver.Processes) {
		if x.MaxFDs <= 0 {
			p.Unknown(t, collectors.AbsentMetric("process_max_fds"))
			continue
		}
		used := x.OpenFDs / x.MaxFDs
		status, limit := checks.Level(used, p.At(fdWarnAt), p.At(fdCriticalAt))
		p.Judge(t, status, "%.0f of %.0f file descriptors are open (%s)", x.OpenFDs, x.MaxFDs, percent(used)).
			SawAmount(apiserver.Processes, "open/max", checks.RatioOf(used), checks.RatioOf(limit), fdSource).
			SawAmount(apiserver.Processes, "open", checks.CountOf(x.OpenFDs), checks.CountOf(x.MaxFDs), "process_max_fds").
			Measure(condition.Used, used)
	}
}
