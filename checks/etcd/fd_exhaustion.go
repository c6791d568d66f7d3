package etcd

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed fd_exhaustion.md
var fdExhaustionDoc string

// FDExhaustion looks for members that are about to run out of file descriptors.
var FDExhaustion = threshold.NewGauge(checks.Check{
	ID:        "etcd-fd-exhaustion",
	Component: collectors.Etcd,
	Title:     "every etcd member has file descriptors to spare",
	Doc:       fdExhaustionDoc,
	Observes:  condition.LimitReached,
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
}, threshold.Gauge[etcd.Descriptors]{
	Input:    threshold.Each(etcd.OpenFiles),
	Field:    "open",
	Value:    func(d etcd.Descriptors) float64 { return d.Open / d.Limit },
	Warn:     checks.NewThreshold("warn", checks.InRatio, 0.70, "of the file descriptor limit", fdSource),
	Critical: checks.NewThreshold("critical", checks.InRatio, 0.90, "of the file descriptor limit", fdSource),
	Cause: func(d etcd.Descriptors) string {
		return fmt.Sprintf("%.0f of %.0f file descriptors are open (%s)", d.Open, d.Limit, checks.Percent(d.Open/d.Limit))
	},
})

// Source: node_exporter's mixin, NodeFileDescriptorLimit, warns at 70% and is
// critical at 90%. etcd itself logs a warning from 80% on.
const fdSource = "node-mixin NodeFileDescriptorLimit"
