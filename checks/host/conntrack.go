package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed conntrack.md
var conntrackDoc string

// Conntrack checks that the conntrack table has free entries.
var Conntrack = &checks.Check{
	ID:        "host-conntrack",
	Component: collectors.Host,
	Title:     "the conntrack table has free entries",
	Doc:       conntrackDoc,
	Observes:  condition.LimitReached,
	Needs:     []collectors.Any{host.Nodes, host.Loads},
	Remedies: []checks.Remedy{
		{
			Title:   "show the conntrack table's usage and limit",
			Command: `sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "double the conntrack limit until the next reboot",
			Command: `sysctl -w net.netfilter.nf_conntrack_max=$(($(sysctl -n net.netfilter.nf_conntrack_max) * 2))`,
			Risk:    checks.Safe,
			Cost:    effect.Cost{Confined: true, Undo: "set the old value"},
			Where:   effect.Node,
		},
	},
	Run: conntrack,
}

// Source: node-mixin NodeHighNumberConntrackEntriesUsed.
const (
	conntrackWarn     = 0.75
	conntrackCritical = 2
)

func conntrack(p *checks.Pass) {
	loads(p, "conntrack", func(t collectors.Target, s host.Span) {
		used(p, t, "conntrack entries", s.Last.Conntrack, conntrackWarn, conntrackCritical,
			"node-mixin NodeHighNumberConntrackEntriesUsed")
	})
}
