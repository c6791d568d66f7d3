package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed memory.md
var memoryDoc string

// Memory checks that the node has available memory.
var Memory = &checks.Check{
	ID:        "host-memory",
	Component: collectors.Host,
	Title:     "the node has available memory",
	Doc:       memoryDoc,
	Observes:  condition.MemoryLow,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{
			Title:   "show the top memory consumers",
			Command: `ps axo rss,comm --sort=-rss | head -15`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title: "move workloads off the node, or give it more memory",
			Risk:  checks.Disruptive,
		},
	},
	Run: memory,
}

// Source: node_exporter's mixin, NodeMemoryHighUtilization. The lower limit is
// a project default, and critical only together with stalls.
const (
	memoryWarn     = 0.10
	memoryCritical = 0.03
	// Source: node_exporter's mixin, NodeMemoryMajorPagesFaults, for 15 minutes:
	// in a window it may be a program that starts, so that stalls have to agree.
	faultsWarn = 500.0
)

func memory(p *checks.Pass) {
	loads(p, "memory", func(t collectors.Target, s host.Span) {
		m := s.Last.Memory
		left := float64(m.Available) / float64(max(m.Total, 1))
		st := checks.OK
		stalls := s.Last.Pressure["memory"]
		faults := 0.0
		if s.First != nil && s.First.Memory != nil && s.Seconds() > 0 && m.MajorFaults > s.First.Memory.MajorFaults {
			faults = float64(m.MajorFaults-s.First.Memory.MajorFaults) / s.Seconds()
		}
		switch {
		case left < memoryCritical && stalls.Full.Avg60 > stallWarn:
			st = checks.Critical // it is short, and everything waits for it
		case left < memoryWarn, faults > faultsWarn && stalls.Some.Avg60 > stallWarn:
			st = checks.Warning
		case s.First == nil && stalls.Some.Avg60 > stallWarn:
			p.Unknown(t, oneSample())
			return
		}
		v := p.Judge(t, st, "%s of %s of memory is available (%s)",
			checks.Bytes(int64(m.Available)), checks.Bytes(int64(m.Total)), checks.Percent(left)).
			Record(host.Loads, checks.Measurement{
				Field: "available", Value: checks.RatioOf(left), Limit: checks.RatioOf(memoryWarn), Floor: true, Source: "node-mixin NodeMemoryHighUtilization",
			})
		if m.SwapTotal > m.SwapFree {
			v.Note(checks.NoteDetail, "%s of %s of swap is used", checks.Bytes(int64(m.SwapTotal-m.SwapFree)), checks.Bytes(int64(m.SwapTotal)))
		}
		if st.Bad() && left >= memoryWarn {
			v.WithCause("tasks stall on %.0f major page faults/s, and %s", faults, v.Cause)
		} else if faults > faultsWarn {
			v.Note(checks.NoteDetail, "the node has %.0f major page faults/s", faults)
		}
	})
}
