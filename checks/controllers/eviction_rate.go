package controllers

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed eviction_rate.md
var evictionRateDoc string

// EvictionRate looks for nodes that the controller manager gives up.
var EvictionRate = &checks.Check{
	ID:        "kcm-eviction-rate",
	Component: collectors.Controllers,
	Title:     "the node controller evicts no node's pods",
	Doc:       evictionRateDoc,
	Observes:  condition.PodsEvicted,
	Needs:     []collectors.Any{controllers.Tallies, controllers.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "list the nodes by zone",
			Command: "kubectl get nodes -L topology.kubernetes.io/zone",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "list the evicted pods",
			Command: "kubectl get events -A --field-selector reason=TaintManagerEviction",
			Risk:    checks.ReadOnly,
		},
	},
	Run: func(p *checks.Pass) {
		count(p, counter{
			of:    func(t controllers.Tally) controllers.Counted { return t.Evictions },
			field: "nodes given up and their pods evicted",
			what:  "node eviction", status: checks.Warning, source: "project default; kubernetes --node-eviction-rate is 0.1/s",
		})
	},
}
