package scheduler

import (
	_ "embed"
	"fmt"
	"math"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed stale_cache.md
var staleCacheDoc string

// StaleCache looks for a scheduler that knows other nodes than there are.
var StaleCache = &checks.Check{
	ID:        "scheduler-stale-cache",
	Component: collectors.Scheduler,
	Title:     "the scheduler's node cache is current",
	Doc:       staleCacheDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{scheduler.Tallies, scheduler.Elected.Leads, cluster.NodeSummary},
	Remedies: []checks.Remedy{
		{
			Title:   "search the log for watch errors",
			Command: "{log kube-scheduler} | grep -iE 'watch|reflector'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "restart the scheduler; a standby replica, if any, takes over",
			Command: "{restart kube-scheduler}",
			Risk:    checks.Disruptive,
			Cost:    effect.Harmless,
			Where:   effect.Node,
		},
	},
	Run: staleCache,
}

// Both limits are heuristics: a few nodes are always joining or leaving.
const (
	staleShare = 0.05
	aFewNodes  = 2
)

func staleCache(p *checks.Pass) {
	nodes, nodesGap := checks.One(p, cluster.NodeSummary)
	for t, n := range leases.EachLeader(p, scheduler.Elected, scheduler.Tallies) {
		switch {
		case !n.HasNodes:
			p.Nothing(t, "this version does not report its cache size")
			continue
		case nodesGap != nil:
			p.Unknown(t, nodesGap)
			continue
		case n.Broken != "":
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "the earlier cache size is unknown: %s", n.Broken))
			continue
		}
		// The nodes were listed between the two looks: what joins or leaves
		// meanwhile is on one side at one of them.
		all := float64(nodes.Count)
		limit := max(staleShare*all, aFewNodes-1)
		s := checks.OK
		if off, before := n.Nodes-all, n.NodesBefore-all; math.Abs(off) > limit && math.Abs(before) > limit && off*before > 0 {
			s = checks.Warning
		}
		p.Judge(t, s, "the scheduler's cache has %.0f nodes, but the cluster has %d", n.Nodes, nodes.Count).
			Note(checks.NoteDetail, "the cache had %.0f nodes at the start of the run", n.NodesBefore).
			Saw(scheduler.Tallies, "nodes", fmt.Sprint(n.Nodes), fmt.Sprint(nodes.Count), errorsSource).Number("off", n.Nodes-all)
	}
}
