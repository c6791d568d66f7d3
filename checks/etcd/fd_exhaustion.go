package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed fd_exhaustion.md
var fdExhaustionDoc string

// FDExhaustion looks for members that are about to run out of file descriptors.
var FDExhaustion = &checks.Check{
	ID:        "etcd-fd-exhaustion",
	Component: collectors.Etcd,
	Title:     "every etcd member has file descriptors to spare",
	Doc:       fdExhaustionDoc,
	Observes:  condition.LimitReached,
	Needs:     []collectors.Any{etcd.OpenFiles},
	Remedies: []checks.Remedy{
		{
			Title:   "count connections by remote address",
			Command: "ss -tnp | grep etcd | awk '{print $5}' | sed 's/:[0-9]*$//' | sort | uniq -c | sort -rn | head",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "show the file descriptor limit",
			Command: "grep 'open files' /proc/{pid etcd}/limits",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title: "stop the client that leaks connections, or raise LimitNOFILE of etcd's unit or of the container runtime",
			Risk:  checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{fdWarnAt, fdCriticalAt},
	Run:        fdExhaustion,
}

// Source: node_exporter's mixin, NodeFileDescriptorLimit, warns at 70% and is
// critical at 90%. etcd itself logs a warning from 80% on.
const (
	fdWarn     = 0.70
	fdCritical = 0.90
	fdSource   = "node-mixin NodeFileDescriptorLimit"
)

var (
	fdWarnAt     = checks.NewThreshold("warn", checks.InRatio, fdWarn, "of the file descriptor limit", fdSource)
	fdCriticalAt = checks.NewThreshold("critical", checks.InRatio, fdCritical, "of the file descriptor limit", fdSource)
)

func fdExhaustion(p *checks.Pass) {
	for m, d := range checks.Each(p, etcd.OpenFiles) {
		used := d.Open / d.Limit
		s, limit := checks.Level(used, p.At(fdWarnAt), p.At(fdCriticalAt))
		p.Judge(m, s, "%.0f of %.0f file descriptors are open (%s)", d.Open, d.Limit, checks.Percent(used)).
			Saw(etcd.OpenFiles, "open", checks.Percent(used), checks.Percent(limit), fdSource)
	}
}
