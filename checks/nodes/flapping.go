package nodes

import (
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
)

//go:embed flapping.md
var flappingDoc string

// Flapping checks that no node has recently recovered from NotReady.
var Flapping = &checks.Check{
	ID:        "node-flapping",
	Component: collectors.Nodes,
	Title:     "no node has recently recovered from NotReady",
	Doc:       flappingDoc,
	Observes:  condition.NodeFlapping,
	Needs:     []collectors.Any{nodes.Conditions, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title:   "list node events",
			Command: `kubectl get events -A --field-selector involvedObject.kind=Node --sort-by=.lastTimestamp`,
			Risk:    checks.ReadOnly,
		},
	},
	Run: flapping,
}

// back is how long ago a node may have come back to be told. One look cannot
// tell once from often, so it is advice.
const back = 5 * time.Minute

func flapping(p *checks.Pass) {
	if onlyTable(p) {
		return
	}
	h, ok := conditions(p)
	if !ok {
		return
	}
	at := clock.Server(p)
	some := slices.DeleteFunc(slices.Clone(h.Changed), func(n nodes.Node) bool {
		return n.Since.IsZero() || at.Sub(n.Since) >= back || n.Since.Sub(n.Created) < joins
	})
	if len(some) == 0 {
		p.OK(nodes.All, "%s, none recently recovered", checks.Count(h.All-h.Failing-h.Unreported, "Ready node")).
			SawFloor(nodes.Conditions, "came back", "0", checks.Span(back), "")
		return
	}
	p.Info(nodes.All, "%s, %d recovered in the last %s, most recently %s ago: %s",
		checks.Count(h.All-h.Failing-h.Unreported, "Ready node"), len(some), checks.Span(back),
		checks.Span(at.Sub(some[0].Since)), checks.List(names(some), 3)).
		SawFloor(nodes.Conditions, "came back", fmt.Sprint(len(some)), checks.Span(back),
			"kubernetes-mixin KubeNodeReadinessFlapping looks at 15 minutes").
		Number("nodes", float64(len(some)))
}
