// Package autoscaler finds what may add nodes to a cluster.
package autoscaler

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/pods"
)

// autoscalers are the leases of programs that add nodes for pods that fit on
// none.
var autoscalers = []string{"cluster-autoscaler", "karpenter-leader-election"}

// For names what may add a node for a pod that waits, or returns "". It needs cluster.WhatKind, leases.Leases and pods.ScaleUps.
func For(p *checks.Pass, pod string) string {
	if k, gap := checks.One(p, cluster.WhatKind); gap == nil && k.Managed() && !k.Away {
		return string(k.Distribution) // which may do so without a trace in the cluster
	}
	h, gap := checks.One(p, leases.Leases)
	if events, _ := checks.One(p, pods.ScaleUps); gap != nil && events.AddsNode(pod) {
		return "a node autoscaler"
	}
	for _, l := range h.Leases {
		if slices.Contains(autoscalers, l.Name) && l.Fresh(h.At) {
			return l.ID()
		}
	}
	return ""
}
