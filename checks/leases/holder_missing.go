package leases

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed holder_missing.md
var holderMissingDoc string

// HolderMissing looks for leases that ran out and whose holder will not come
// back: its node is none of the control plane any more, its pod is gone.
var HolderMissing = &checks.Check{
	ID:        "lease-holder-missing",
	Component: collectors.Leases,
	Title:     "the last holder of each lease still exists",
	Doc:       holderMissingDoc,
	Observes:  condition.LeaseHolderGone,
	Needs:     []collectors.Any{leases.Leases, cluster.NodeSummary, leases.Where},
	Remedies: []checks.Remedy{
		{Title: "look for pods that could take over", Command: "kubectl -n {ns} get pods -o wide", Risk: checks.ReadOnly},
		{
			Title:   "list the control-plane nodes",
			Command: "kubectl get nodes -l node-role.kubernetes.io/control-plane -o wide",
			Risk:    checks.ReadOnly,
		},
	},
	Run: holderMissing,
}

func holderMissing(p *checks.Pass) {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		p.Unknown(leases.All, gap)
		return
	}
	nodes, nodesGap := checks.One(p, cluster.NodeSummary)
	homes, homesGap := checks.One(p, leases.Where)
	some := false
	for _, l := range h.Leases {
		if l.Holder == "" || stand(l, h.At) == undated {
			continue
		}
		some = true
		switch {
		case l.Fresh(h.At):
			// Who renews it exists, whatever the nodes are called.
			p.OK(l.Target(), "%s holds it and renewed it %s ago", l.Host(), ago(l.Age(h.At))).Saw(leases.Leases, "holder", l.Holder, "", "")
		case !l.Core() && homesGap != nil:
			p.Unknown(l.Target(), homesGap)
		case !l.Core():
			podMissing(p, h, l, homes.Of(l))
		case nodesGap != nil:
			p.Unknown(l.Target(), nodesGap)
		case len(nodes.ControlPlane) == 0:
			p.Nothing(l.Target(), "the nodes of the control plane are not part of this cluster")
		case slices.ContainsFunc(nodes.ControlPlane, func(n string) bool { return sameNode(n, l.Host()) }):
			p.OK(l.Target(), "last holder %s is a control-plane node", l.Host()).Saw(leases.Leases, "holder", l.Holder, "", "")
		default:
			p.Warn(l.Target(), "last holder %s is not among the control-plane nodes (%s)", l.Host(), checks.List(nodes.ControlPlane, 3)).
				Saw(leases.Leases, "holder", l.Holder, "", "").
				Saw(cluster.NodeSummary, "control plane", strings.Join(nodes.ControlPlane, ", "), "", "").
				About(subjectOf(l)).With(condition.Component, l.Name)
		}
	}
	if !some {
		p.Nothing(leases.All, "no lease has a holder")
	}
}

// podMissing judges the lease of an operator, which ran out.
func podMissing(p *checks.Pass, h leases.Held, l leases.Lease, home leases.Home) {
	age := ago(l.Age(h.At))
	var v *checks.Verdict
	switch {
	case home.Node != "":
		v = p.OK(l.Target(), "last holder, node %s, exists; renewed %s ago", home.Node, age)
	case home.Works:
		v = p.OK(l.Target(), "last holder, pod %s, is Ready; renewed %s ago", home.Pod, age)
	case home.Pod != "":
		v = p.OK(l.Target(), "last holder, pod %s, is not Ready; renewed %s ago", home.Pod, age)
	case !home.Gone:
		p.Nothing(l.Target(), "holder %s matches no pod or node", l.Host())
		return
	case home.Kin > 0 && stand(l, h.At) != lost:
		v = p.OK(l.Target(), "last holder, a pod of %s, is gone; %s and may acquire the lease soon", home.Of, others(home.Kin))
	case home.Kin > 0 && l.Age(h.At) <= abandoned:
		v = p.Warn(l.Target(), "last holder, a pod of %s, is gone", home.Of).
			Note(checks.NoteReason, "%s, but the lease has not been acquired for %s", others(home.Kin), age)
	case home.Kin > 0:
		// By now it is more likely that they elect by another lease, or not at all.
		v = p.Info(l.Target(), "last holder, a pod of %s, renewed %s ago and is gone", home.Of, age).
			Note(checks.NoteDetail, "%s, but the lease is unused", others(home.Kin))
	default:
		v = p.Info(l.Target(), "last holder, a pod of %s, renewed %s ago and is gone", home.Of, age).
			Note(checks.NoteReason, "no other replica is Ready in %s", l.Namespace)
	}
	v.About(subjectOf(l)).Saw(leases.Leases, "holder", l.Holder, "", "").Number("kin", float64(home.Kin))
}

func others(n int) string {
	return phrase.Counted(n, "other replica is ready", "other replicas are ready")
}

// sameNode compares a node's name with a host's, of which either may be the
// short form.
func sameNode(node, host string) bool {
	return leases.Lease{Holder: host}.HeldBy(cluster.Instance{Node: node})
}
