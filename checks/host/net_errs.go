package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed net_errs.md
var netErrsDoc string

// NetErrs checks that network interfaces have no packet errors.
var NetErrs = &checks.Check{
	ID:        "host-net-errs",
	Component: collectors.Host,
	Title:     "network interfaces have no packet errors",
	Doc:       netErrsDoc,
	Observes:  condition.NetworkBlocked,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{Title: "show the error counters", Command: `ip -s -s link`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: netErrs,
}

// Source: node_exporter's mixin, NodeNetworkReceiveErrs and TransmitErrs.
const (
	errsWarn   = 0.01
	fewPackets = 100
)

func netErrs(p *checks.Pass) {
	loads(p, "links", func(t collectors.Target, s host.Span) {
		if s.First == nil {
			p.Unknown(t, oneSample())
			return
		}
		bad := false
		total := uint64(0)
		for name, now := range s.Last.Links {
			then, ok := s.First.Links[name]
			if !ok || now.Packets < then.Packets || now.Errors < then.Errors {
				continue
			}
			packets, errs := now.Packets-then.Packets, now.Errors-then.Errors
			total += packets
			if packets+errs < fewPackets || float64(errs) <= errsWarn*float64(packets+errs) {
				continue
			}
			bad = true
			p.Warn(collectors.Target{Component: collectors.Host, Name: name, Node: t.Node},
				"%d of %d packets had errors in %s", errs, packets+errs, checks.Seconds(s.Seconds())).About(onNode(p, condition.RefDevice, name)).
				SawAmount(host.Loads, "errors", checks.RatioOf(float64(errs)/float64(packets+errs)), checks.RatioOf(errsWarn),
					"node-mixin NodeNetworkReceiveErrs")
		}
		if !bad {
			p.OK(t, "packet errors below 1%% on %s (%d packets in %s)",
				checks.Count(len(s.Last.Links), "interface"), total, checks.Seconds(s.Seconds())).
				Observes(condition.Hazard).
				Saw(host.Loads, "errors", "", checks.Percent(errsWarn), "node-mixin NodeNetworkReceiveErrs")
		}
	})
}
