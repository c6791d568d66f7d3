package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed steal.md
var stealDoc string

// Steal checks that CPU steal time is low.
var Steal = &checks.Check{
	ID:        "host-steal",
	Component: collectors.Host,
	Title:     "CPU steal time is low",
	Doc:       stealDoc,
	Observes:  condition.CPUStarved,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{Title: "watch the CPU steal time in the st column", Command: `vmstat 1 5`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: steal,
}

// Project default.
const (
	stealInfo = 0.05
	stealWarn = 0.20
)

func steal(p *checks.Pass) {
	shares(p, func(t collectors.Target, s host.Span, total float64) {
		share := (s.Last.CPU.Steal - s.First.CPU.Steal) / total
		st := checks.OK
		switch {
		case share > stealWarn:
			st = checks.Warning
		case share > stealInfo:
			st = checks.Info
		}
		p.Judge(t, st, "CPU steal time is %s over %s", checks.Percent(share), checks.Seconds(s.Seconds())).
			SawAmount(host.Loads, "steal", checks.RatioOf(share), checks.RatioOf(stealWarn), "project default").
			Number("steal", share)
	})
}
