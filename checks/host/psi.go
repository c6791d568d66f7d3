package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed psi.md
var psiDoc string

// PSI checks that tasks do not stall on I/O or memory.
var PSI = &checks.Check{
	ID:        "host-psi",
	Component: collectors.Host,
	Title:     "tasks do not stall on I/O or memory",
	Doc:       psiDoc,
	Observes:  condition.IOWait,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{Title: "show the pressure averages", Command: `grep . /proc/pressure/*`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: psi,
}

// Project default: so it is to last for minutes, and ends at warning.
const fullWarn = 10.0

var pressureKinds = map[string]condition.Kind{"cpu": condition.Hazard, "io": condition.IOWait,
	"memory": condition.MemoryLow}

func psi(p *checks.Pass) {
	d, gap := checks.One(p, host.Loads)
	if gap != nil {
		p.Unknown(self(p), gap)
		return
	}
	for _, kind := range [...]string{"cpu", "io", "memory"} {
		t := collectors.Target{Component: collectors.Host, Name: kind, Node: nodeName(p)}
		x, ok := d.Last.Pressure[kind]
		if !ok {
			if gap := d.Gap("pressure/" + kind); gap.Reason == collectors.Absent {
				p.Nothing(t, "the kernel does not provide pressure stall information")
			} else {
				p.Unknown(t, gap)
			}
			continue
		}
		st := checks.OK
		if kind != "cpu" && x.Full.Avg60 > fullWarn && x.Full.Avg300 > fullWarn {
			st = checks.Warning
		}
		p.Judge(t, st, "%s pressure (PSI) stalled some tasks for %.0f%% and all tasks for %.0f%% of the last 5m", kind, x.Some.Avg300, x.Full.Avg300).About(onNode(p, condition.RefHost, "")).
			Note(checks.NoteDetail, "in the last 10s, some tasks stalled for %.0f%% and all tasks for %.0f%% of the time", x.Some.Avg10, x.Full.Avg10).
			SawAmount(host.Loads, "full", checks.RatioOf(x.Full.Avg300/100).As("%.0f%%", x.Full.Avg300), checks.RatioOf(fullWarn/100),
				"project default").Observes(pressureKinds[kind])
	}
}
