package nodes

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed pressure.md
var pressureDoc string

// Pressure checks that no node has MemoryPressure, DiskPressure, PIDPressure or a condition of node-problem-detector.
var Pressure = &checks.Check{
	ID:        "node-pressure",
	Component: collectors.Nodes,
	Title:     "no node is under resource pressure or has a condition of node-problem-detector",
	Doc:       pressureDoc,
	Observes:  condition.NodePressure,
	Needs:     []collectors.Any{nodes.Conditions, cluster.Clock},
	Remedies: []checks.Remedy{
		describeNode,
		{Title: "show disk, inode and memory usage", Command: `df -h; df -i; free -m`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Thresholds: []*checks.Threshold{pressedAt},
	Run:        pressure,
}

// pressed is how long a node may be short of something before that is trouble.
// Source: kubernetes-mixin KubeNodePressure, 10 minutes. On a node of the
// control plane, static pods compete with everything else from the first.
const (
	pressed       = 10 * time.Minute
	pressedSource = "kubernetes-mixin KubeNodePressure"
)

var pressedAt = checks.NewThreshold("time", checks.InSeconds, checks.Secs(pressed), "that a node is under pressure",
	pressedSource)

// shortages maps a node's condition to what causes it.
var shortages = map[string]condition.Kind{"MemoryPressure": condition.MemoryLow, "DiskPressure": condition.DiskFull}

func pressure(p *checks.Pass) {
	if onlyTable(p) {
		return
	}
	h, gap := checks.One(p, nodes.Conditions)
	if gap != nil {
		p.Unknown(nodes.All, gap)
		return
	}
	reportDetected(p, h)
	if h.Pressed == 0 {
		p.OK(nodes.All, "no MemoryPressure, DiskPressure or PIDPressure on %s", checks.Count(h.All, "node")).
			SawAmount(nodes.Conditions, "pressure", checks.CountOf(0), checks.CountOf(0), "")
		return
	}
	at := clock.Server(p)
	grace := func(ns []nodes.Node) timeline.Grace { // the first has been under pressure longest
		return timeline.Grace{
			Age: at.Sub(ns[0].Since), Undated: ns[0].Undated, Wait: p.Span(pressedAt),
			Futile: h.Workers.Outage() || slices.ContainsFunc(ns, func(n nodes.Node) bool { return n.ControlPlane }),
		}
	}
	if h.Pressed > each {
		longest := at.Sub(h.Pressure[0].Since)
		v := p.Warn(nodes.All, "%d of %s are under resource pressure (%s), and the longest %s has lasted for %s",
			h.Pressed, checks.Count(h.All, "node"), checks.List(names(h.Pressure), 3), h.Pressure[0].Condition, checks.Span(longest)).
			SawAmount(nodes.Conditions, "pressure", checks.CountOf(h.Pressed), checks.CountOf(0), pressedSource)
		cover(grace(h.Pressure).Apply(v), h, h.Pressed).Measure(condition.Nodes, float64(h.Pressed))
		onset(v, h, h.Pressure)
		return
	}
	by := map[string][]nodes.Node{}
	for _, n := range h.Pressure {
		by[n.Name] = append(by[n.Name], n)
	}
	for _, ns := range by {
		var conditions []string
		for _, n := range ns {
			conditions = append(conditions, n.Condition)
		}
		v := grace(ns).Apply(p.Warn(target(ns[0].Name), "the node has reported %s", describe(checks.List(conditions, 3), ns[0], at)).Quoting(ns[0].Message))
		for _, name := range conditions {
			v.With(condition.Pressure, string(shortages[name]))
		}
		cover(v, h, h.Pressed).
			SawAmount(nodes.Conditions, ns[0].Condition, checks.SpanOf(at.Sub(ns[0].Since)), checks.SpanOf(p.Span(pressedAt)),
				pressedSource)
		onset(v, h, ns[:1])
	}
}
