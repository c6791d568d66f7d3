package host

import (
	_ "embed"
	"fmt"
	"math"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed cpu_busy.md
var cpuBusyDoc string

// CPUBusy checks that the node's CPUs are not saturated.
var CPUBusy = &checks.Check{
	ID:        "host-cpu-busy",
	Component: collectors.Host,
	Title:     "the node's CPUs are not saturated",
	Doc:       cpuBusyDoc,
	Observes:  condition.CPUStarved,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{Title: "show the top CPU consumers", Command: `top -b -n 1 | head -20`, Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "give the node more CPUs, or move work off it", Risk: checks.Disruptive},
	},
	Run: cpuBusy,
}

// Source: node_exporter's mixin, NodeSystemSaturation: load over 2 a core for 15 minutes.
const loadWarn = 2.0

// lateWarn is how long the threads of a component wait for a processor in each
// second, added up, until the load is theirs (project default).
const lateWarn = 0.5

// settledLoad is the share of a steady load that the 15-minute average reaches in 15 minutes.
const settledLoad = 1 - 1/math.E

func cpuBusy(p *checks.Pass) {
	loads(p, "average", func(t collectors.Target, s host.Span) {
		a, n := s.Last.Average, float64(max(s.Last.CPUs, 1))
		per := min(a.Fifteen, max(a.One, a.Five)) / n // the long average outlasts the load
		period := "15m"
		switch shorter := max(a.One, a.Five); {
		case a.Fifteen <= shorter:
		case a.Five == shorter:
			period = "5m"
		default:
			period = "1m"
		}
		if per > loadWarn && s.First == nil { // only the time in the run queue shows whether the load does harm
			p.Unknown(t, oneSample())
			return
		}
		st, late, who := checks.OK, 0.0, host.Role("")
		if s.First != nil && s.Seconds() > 0 {
			for r, q := range s.Last.Queued {
				if then, ok := s.First.Queued[r]; ok && (q-then)/s.Seconds() > late {
					late, who = (q-then)/s.Seconds(), r
				}
			}
		}
		harm := ""
		switch {
		case per > loadWarn && late > lateWarn:
			st, harm = checks.Warning, fmt.Sprintf("the threads of %s together wait %s per second in the run queue", who, checks.Seconds(late))
		case per > loadWarn:
			st, harm = checks.Info, "the control plane is not starved"
		}
		v := p.Judge(t, st, "the load averages are %.1f, %.1f and %.1f on %s (%.1f per CPU over %s)",
			a.One, a.Five, a.Fifteen, checks.Count(n, "CPU"), per, period).WithEffect("%s", harm).
			SawAmount(host.Loads, "load15", checks.CountOf(per).As("%.1f", per), checks.CountOf(loadWarn),
				"node-mixin NodeSystemSaturation").Number("load", per)
		if late > lateWarn {
			v.Flag(condition.RunQueue)
		}
		if a.Fifteen >= settledLoad*max(a.One, a.Five) {
			v.Flag(condition.Chronic)
		}
	})
}
