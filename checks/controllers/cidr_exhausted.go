package controllers

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
)

//go:embed cidr_exhausted.md
var cidrExhaustedDoc string

// CIDRExhausted looks for ranges of pod addresses that no further node gets a
// part of.
var CIDRExhausted = &checks.Check{
	ID:        "kcm-node-cidr-exhausted",
	Component: collectors.Controllers,
	Title:     "pod CIDRs are available for new nodes",
	Doc:       cidrExhaustedDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{controllers.Tallies, controllers.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "find the nodes without a pod CIDR",
			Command: "kubectl get nodes -o custom-columns=NODE:.metadata.name,PODCIDR:.spec.podCIDR",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "delete the Node objects of machines that are gone, or widen --cluster-cidr and the range of the network plugin",
			Risk:  checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{cidrWarnAt},
	Run:        cidrExhausted,
}

// cidrWarn is experience; at all of it, the next node gets nothing.
const cidrWarn = 0.9

var cidrWarnAt = checks.NewThreshold("warn", checks.InRatio, cidrWarn, "of the cluster CIDR allocated to nodes", expertLimit)

func cidrExhausted(p *checks.Pass) {
	for t, x := range leases.EachLeader(p, controllers.Elected, controllers.Tallies) {
		if len(x.CIDRs) == 0 {
			p.Nothing(t, "does not allocate pod CIDRs")
			continue
		}
		worst := x.CIDRs[0]
		for _, c := range x.CIDRs {
			if c.Used > worst.Used {
				worst = c
			}
		}
		s := checks.OK
		if worst.Used >= p.At(cidrWarnAt) {
			s = checks.Warning
		}
		diagnosis := ""
		if worst.Used >= 1 {
			diagnosis = "pod CIDRs exhausted: "
		}
		v := p.Judge(t, s, "%s%s of cluster CIDR %s is allocated to nodes", diagnosis, checks.Percent(worst.Used), worst.Range).
			SawAmount(controllers.Tallies, worst.Range, checks.RatioOf(worst.Used), checks.RatioOf(p.At(cidrWarnAt)), expertLimit).
			Measure(condition.Used, worst.Used)
		if worst.Used >= 1 {
			v.WithEffect("further nodes get no pod CIDR").Flag(condition.Failure)
		}
	}
}
