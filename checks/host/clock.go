package host

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed clock.md
var clockDoc string

// Clock checks that the node's clock is synchronised.
var Clock = &checks.Check{
	ID:        "host-clock",
	Component: collectors.Host,
	Title:     "the node's clock is synchronised",
	Doc:       clockDoc,
	Observes:  condition.ClockSkew,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{Title: "show the NTP status", Command: `chronyc tracking || timedatectl status`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: clock,
}

// Source: node_exporter's mixin, NodeClockSkewDetected.
const offsetWarn = 50 * time.Millisecond

func clock(p *checks.Pass) {
	loads(p, "clock", func(t collectors.Target, s host.Span) {
		c := s.Last.Clock
		off := c.Offset.Abs()
		switch {
		case c.Synced && off > offsetWarn:
			p.Warn(t, "clock offset is %s", checks.Seconds(off.Seconds())).
				SawAmount(host.Loads, "offset", checks.SecondsOf(off.Seconds()), checks.SecondsOf(offsetWarn.Seconds()),
					"node-mixin NodeClockSkewDetected")
		case !c.Synced:
			p.Info(t, "clock is not synchronised by NTP").Note(checks.NoteCaveat, "the clock's offset is unknown").
				Saw(host.Loads, "synced", "false", "true", "node-mixin NodeClockNotSynchronising")
		default:
			p.OK(t, "clock is synchronised to within %s", checks.Seconds(c.MaxError.Seconds())).
				SawAmount(host.Loads, "offset", checks.SecondsOf(off.Seconds()), checks.SecondsOf(offsetWarn.Seconds()),
					"node-mixin NodeClockSkewDetected")
		}
	})
}
