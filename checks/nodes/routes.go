package nodes

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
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
	at := now(p)
	bad := slices.DeleteFunc(slices.Clone(h.Unrouted), func(n nodes.Node) bool { return conditionGrace(n, at).Waiting() })
	if len(bad) == 0 {
		bad = h.Unrouted // as advice
	}
	switch {
	case len(bad) == 0:
		p.OK(nodes.All, "no persistent NetworkUnavailable on %s", checks.Count(h.All, "node")).
			SawAmount(nodes.Conditions, "NetworkUnavailable", checks.CountOf(h.Routeless), checks.CountOf(0), "")
	case len(bad) > each:
		v := p.Warn(nodes.All, "%d of %s have NetworkUnavailable, for up to %s: %s",
			len(bad), checks.Count(h.All, "node"), checks.Span(at.Sub(bad[0].Since)), checks.List(names(bad), 3)).
			SawAmount(nodes.Conditions, "NetworkUnavailable", checks.CountOf(h.Routeless), checks.CountOf(0), "")
		conditionGrace(bad[0], at).Apply(v)
	default:
		for _, n := range bad {
			conditionGrace(n, at).Apply(p.Warn(target(n.Name), "%s", describe("NetworkUnavailable", n, at)).Quoting(n.Message)).
				Saw(nodes.Conditions, "NetworkUnavailable", n.Message, "False", "").Mark("node=" + n.Name)
		}
	}
}
