package nodes

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/nodes"
)

//go:embed pod_cidr_duplicate.md
var podCIDRDuplicateDoc string

// PodCIDRDuplicate checks that no two nodes have the same pod CIDR.
var PodCIDRDuplicate = &checks.Check{
	ID:        "node-pod-cidr-duplicate",
	Component: collectors.Nodes,
	Title:     "no two nodes have the same pod CIDR",
	Doc:       podCIDRDuplicateDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{nodes.PodCIDRs},
	Remedies: []checks.Remedy{{
		Title: "find the newer node of each pair",
		Command: "kubectl get nodes --sort-by=.spec.podCIDR " +
			"-o custom-columns=NODE:.metadata.name,PODCIDR:.spec.podCIDR,CREATED:.metadata.creationTimestamp",
		Risk: checks.ReadOnly,
	}, {
		Title: "drain the newer node, delete its Node object and restart its kubelet, which registers it again",
		Risk:  checks.Disruptive,
	}},
	Run: podCIDRDuplicate,
}

func podCIDRDuplicate(p *checks.Pass) {
	for t, holders := range checks.Each(p, nodes.PodCIDRs) {
		var shared []string
		for cidr, names := range holders {
			if len(names) > 1 {
				shared = append(shared, fmt.Sprintf("%s (%s)", cidr, checks.List(names, 3)))
			}
		}
		slices.Sort(shared)
		switch {
		case len(holders) == 0:
			p.Nothing(t, "no node shows a pod CIDR")
		case len(shared) == 0:
			p.OK(t, "%s, each on one node", checks.Count(len(holders), "pod CIDR"))
		default:
			p.Warn(t, "nodes have the same pod CIDR: %s", checks.List(shared, 3)).Flag(condition.Failure).
				SawAmount(nodes.PodCIDRs, "duplicates", checks.CountOf(len(shared)), checks.CountOf(0), "")
		}
	}
}
