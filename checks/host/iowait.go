package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed iowait.md
var iowaitDoc string

// Iowait checks that CPU iowait is low.
var Iowait = &checks.Check{
	ID:        "host-iowait",
	Component: collectors.Host,
	Title:     "CPU iowait is low",
	Doc:       iowaitDoc,
	Observes:  condition.IOWait,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{Title: "show per-disk latency and queue length", Command: `iostat -xd 1 5`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: iowait,
}

// Project default: a share of the window alone is no trouble, and has to
// be one of the last minute, too.
const (
	iowaitWarn = 0.30
	stallWarn  = 10.0
)

func iowait(p *checks.Pass) {
	shares(p, func(t collectors.Target, s host.Span, total float64) {
		share := (s.Last.CPU.IOWait - s.First.CPU.IOWait) / total
		io, ok := s.Last.Pressure["io"]
		st := checks.OK
		if share > iowaitWarn && ok && io.Some.Avg60 > stallWarn {
			st = checks.Warning
		}
		p.Judge(t, st, "CPU iowait is %s over %s", checks.Percent(share), checks.Seconds(s.Seconds())).
			SawAmount(host.Loads, "iowait", checks.RatioOf(share), checks.RatioOf(iowaitWarn),
				"project default, with I/O pressure above 10%")
	})
}
