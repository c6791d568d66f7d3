package topology

import (
	_ "embed"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

//go:embed colocated_zone.md
var colocatedZoneDoc string

// ColocatedZone tells whether one zone holds all.
var ColocatedZone = &checks.Check{
	ID:        "ha-colocated-zone",
	Component: collectors.Topology,
	Title:     "the control plane's nodes are in several zones",
	Doc:       colocatedZoneDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.NodeSummary},
	Remedies: []checks.Remedy{
		{
			Title:   "list the control-plane nodes by zone",
			Command: "kubectl get nodes -l node-role.kubernetes.io/control-plane -L topology.kubernetes.io/zone",
			Risk:    checks.ReadOnly,
		},
	},
	Run: colocatedZone,
}

func colocatedZone(p *checks.Pass) {
	n, ok := own(p, target("zones"))
	if !ok {
		return
	}
	if len(n.ControlPlane) == 1 {
		p.Nothing(target("zones"), "single node: see ha-single-control-plane")
		return
	}
	by := map[string]int{}
	for _, node := range n.ControlPlane {
		by[n.Zones[node]]++
	}
	zones := slices.Sorted(maps.Keys(by))
	nodes := checks.Count(len(n.ControlPlane), "control-plane node")
	spread := checks.Measurement{
		Field: "zones", Value: checks.CountOf(len(zones)).As("%s", checks.List(zones, 5)), Limit: checks.CountOf(3), Floor: true, Source: "good practice: one a zone",
	}
	switch {
	case by[""] > 0:
		p.Nothing(target("zones"), "%d of %s have no label topology.kubernetes.io/zone", by[""], nodes)
	case len(zones) == 1:
		p.Info(target("zones"), "%s are all in zone %s", nodes, zones[0]).WithEffect("the zone is a single point of failure").
			Record(cluster.NodeSummary, spread)
	case most(by)*2 > len(n.ControlPlane):
		p.Info(target("zones"), "%d of %s share a zone", most(by), nodes).WithEffect("the loss of that zone would cost etcd its quorum").
			Record(cluster.NodeSummary, spread)
	default:
		p.OK(target("zones"), "%s in %s", nodes, checks.Count(len(zones), "zone")).
			Record(cluster.NodeSummary, spread)
	}
}

func most(by map[string]int) int { return slices.Max(slices.Collect(maps.Values(by))) }
