package topology

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed static_pod_missing.md
var staticPodMissingDoc string

// StaticPodMissing looks for nodes of the control plane that lack a component which others run.
var StaticPodMissing = &checks.Check{
	ID:        "static-pod-missing",
	Component: collectors.Topology,
	Title:     "every control-plane node runs all static pods",
	Doc:       staticPodMissingDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{cluster.NodeSummary, cluster.Instances},
	Remedies: []checks.Remedy{
		{
			Title:   "search the kubelet log for manifest errors",
			Command: "{kubelet-log} | grep -iE 'manifest|static pod|could not process'",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{Title: "list the static pod manifests", Command: "ls -l {etc manifests}", Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: staticPodMissing,
}

func staticPodMissing(p *checks.Pass) {
	n, ok := own(p, target("static-pods"))
	if !ok {
		return
	}
	by, ok := pods(p, target("static-pods"))
	if !ok {
		return
	}
	for _, node := range n.ControlPlane {
		t := collectors.Target{Component: collectors.Topology, Name: "node/" + node, Node: node}
		var missing, there []string
		for _, r := range []cluster.Role{cluster.RoleEtcd, cluster.RoleAPIServer, cluster.RoleControllers, cluster.RoleScheduler} {
			on := func(i cluster.Instance) bool { return i.Node == node }
			switch {
			case slices.ContainsFunc(by[r], on):
				there = append(there, string(r))
			case slices.ContainsFunc(by[r], func(i cluster.Instance) bool { return i.Static && slices.Contains(n.ControlPlane, i.Node) }):
				missing = append(missing, string(r))
			}
		}
		switch {
		case len(missing) > 0:
			p.Info(t, "the node runs no %s, unlike other control-plane nodes", phrase.Or(missing)).
				Saw(cluster.Instances, node, strings.Join(there, ", "), strings.Join(missing, ", "), "")
		default:
			p.OK(t, "it runs %s", strings.Join(there, ", "))
		}
	}
}
