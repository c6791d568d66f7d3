package workloads

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
)

//go:embed lb_pending.md
var lbPendingDoc string

// LBPending looks for Services that wait for a load balancer.
var LBPending = &checks.Check{
	ID:        "ccm-lb-pending",
	Component: collectors.Controllers,
	Title:     "every LoadBalancer Service has an address",
	Doc:       lbPendingDoc,
	Observes:  condition.CloudResourcePending,
	Needs:     []collectors.Any{controllers.Balancers, leases.Leases, cluster.WhatKind},
	Remedies: []checks.Remedy{
		{Title: "show the Service's events", Command: "kubectl -n {ns} describe service {obj}", Risk: checks.ReadOnly},
		{
			Title:   "read the cloud controller manager's logs",
			Command: "{logs cloud-controller-manager}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: lbPending,
}

func lbPending(p *checks.Pass) {
	provided := false
	if k, gap := checks.One(p, cluster.WhatKind); gap == nil {
		provided = k.Managed() && !k.Away
	}
	if h, gap := checks.One(p, leases.Leases); gap == nil {
		_, found := h.Of("cloud-controller-manager")
		provided = provided || found
	}
	for t, l := range checks.Each(p, controllers.Balancers) {
		n := 0
		l.Held = slices.Clone(l.Held)
		for i := range l.Held {
			if h := &l.Held[i]; h.Finalizer == "" {
				n += h.Count
				h.Bad = provided
				if !provided {
					h.By += ", and no cloud controller manager was found"
				}
			}
		}
		if n == 0 {
			p.OK(t, "none of %s is overdue for a load balancer", checks.Count(l.Objects, "Service")).
				SawAmount(controllers.Balancers, "waiting", checks.CountOf(0), checks.NoLimit, "")
		} else {
			p.OK(t, "%d of %s still without a load balancer", n, checks.Count(l.Objects, "Service"))
		}
		held(p, controllers.Balancers, l, words{source: "project default; clouds take a minute or two"})
	}
}
