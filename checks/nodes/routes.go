package nodes

import (
	_ "embed"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/kube"
)

//go:embed routes.md
var routesDoc string

// Routes checks that no node has NetworkUnavailable.
var Routes = &checks.Check{
	ID:        "ccm-routes",
	Component: collectors.Nodes,
	Title:     "no node has NetworkUnavailable",
	Doc:       routesDoc,
	Observes:  condition.CloudResourcePending,
	Needs:     []collectors.Any{nodes.Conditions, cluster.Clock},
	Remedies: []checks.Remedy{
		{Title: "show the node's conditions and events", Command: `kubectl describe node {node}`, Risk: checks.ReadOnly},
		{Title: "read the route controller's errors", Command: `{logs cloud-controller-manager}`, Risk: checks.ReadOnly},
	},
	Run: routes,
}

func routes(p *checks.Pass) {
	if onlyTable(p) {
		return
	}
	h, gap := checks.One(p, nodes.Conditions)
	if gap != nil {
		p.Unknown(nodes.All, gap)
		return
	}
	at := clock.Server(p)
	bad := slices.DeleteFunc(slices.Clone(h.Unrouted), func(n nodes.Node) bool { return routeGrace(h, n, at).Waiting() })
	if len(bad) == 0 {
		bad = h.Unrouted // as advice
	}
	if len(bad) == 0 {
		p.OK(nodes.All, "no persistent NetworkUnavailable on %s", checks.Count(h.All, "node")).
			SawAmount(nodes.Conditions, "NetworkUnavailable", checks.CountOf(h.Routeless), checks.CountOf(0), "")
		return
	}
	areAlike := !slices.ContainsFunc(bad, func(n nodes.Node) bool { return n.Message != bad[0].Message })
	if areAlike || len(bad) > each {
		reportUnrouted(p, h, bad)
		return
	}
	for _, n := range bad {
		reportUnrouted(p, h, []nodes.Node{n})
	}
}

// routeGrace does not wait if established nodes have lost their network and no other node is left. A network plugin
// that restarts does so on one node at a time.
func routeGrace(h nodes.Health, n nodes.Node, at time.Time) timeline.Grace {
	g := conditionGrace(n, at)
	g.Futile = h.All > 1 && h.Routeless == h.All && at.Sub(n.Created) >= joins
	return g
}

// reportUnrouted reports some nodes together. The first has had the condition longest.
func reportUnrouted(p *checks.Pass, h nodes.Health, bad []nodes.Node) {
	at, first, all := clock.Server(p), bad[0], slices.Sorted(slices.Values(names(bad)))
	var v *checks.Verdict
	if len(bad) == 1 {
		v = p.Warn(target(first.Name), "%s", describe("NetworkUnavailable", first, at)).Quoting(first.Message)
	} else {
		count := len(bad) + h.Routeless - len(h.Unrouted)
		state := "NetworkUnavailable=True"
		if hasDuration(first, at) {
			state = "had " + state + " for up to " + checks.Span(at.Sub(first.Since))
		}
		v = p.Warn(nodes.All, "%d of %s (%s) have %s", count, checks.Count(h.All, "node"), checks.List(all, each), state).
			Quoting(first.Message).Measure(condition.Nodes, float64(count))
	}
	routeGrace(h, first, at).Apply(v).Saw(nodes.Conditions, "NetworkUnavailable", first.Message, "False", "").
		With(condition.Node, all...).With(condition.Taint, kube.NetworkUnavailableTaint)
	established := h.Routeless
	for _, n := range h.Unrouted {
		if routeGrace(h, n, at).Waiting() {
			established--
		}
	}
	if h.All > 1 && 2*established > h.All {
		v.Flag(condition.ClusterWide)
	}
	// The kubelet and the cloud's route controller give this reason. Network plugins give their own, such as CalicoIsDown.
	if first.Reason != "" && first.Reason != "NoRouteCreated" {
		v.Observes(condition.CNIFailing).OnlyRemedy(pluginRemedies(bad, first.Reason)...).
			Note(checks.NoteReason, "a network plugin set the condition (reason %s), and it stays until the plugin runs again or someone removes it", first.Reason)
	}
}

// pluginRemedies are for a condition that a network plugin has set. A plugin that is uninstalled leaves it behind.
// They leave out the nodes with another reason, on which another plugin may really be down.
func pluginRemedies(unrouted []nodes.Node, reason string) []checks.Remedy {
	var args []string
	for _, n := range unrouted {
		if n.Reason == reason && command.Usable(n.Name) {
			args = append(args, command.Quote(n.Name))
		}
	}
	slices.Sort(args)
	return []checks.Remedy{
		{Title: "see which network plugin is installed, and whether its pods are ready", Command: "kubectl get daemonsets -A", Risk: checks.ReadOnly},
		{
			Title: "remove the stale NetworkUnavailable condition; the taint then goes away by itself",
			Command: "kubectl patch node " + strings.Join(args, " ") +
				` --subresource=status -p '{"status":{"conditions":[{"type":"NetworkUnavailable","$patch":"delete"}]}}'`,
			Risk: checks.Disruptive, Cost: effect.Cost{Confined: true},
			If: "the plugin that set the condition was uninstalled, and another one provides the pod network",
		},
		{Title: "get the network plugin's pods running again", Risk: checks.Disruptive, If: "the plugin that set the condition is still in use"},
	}
}
