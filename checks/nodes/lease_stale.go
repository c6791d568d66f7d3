package nodes

import (
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/function"
)

//go:embed lease_stale.md
var leaseStaleDoc string

// LeaseStale looks for nodes whose kubelet has not renewed its lease.
var LeaseStale = &checks.Check{
	ID:        "node-lease-stale",
	Component: collectors.Nodes,
	Title:     "every kubelet renews its lease",
	Doc:       leaseStaleDoc,
	Observes:  condition.NodeLeaseStale,
	Needs:     append([]collectors.Any{nodes.Leases, nodes.Conditions}, graceNeeds...),
	Remedies: []checks.Remedy{
		{Title: "show the lease", Command: `kubectl -n kube-node-lease get lease {node} -o yaml`, Risk: checks.ReadOnly},
		{
			Title:   "check the kubelet and its lease errors",
			Command: `{kubelet-status}; {kubelet-log} | grep -i lease`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	},
	Run: leaseStale,
}

func leaseStale(p *checks.Pass) {
	limit := grace(p)
	h, gap := checks.One(p, nodes.Leases)
	if gap != nil {
		p.Unknown(nodes.All, gap)
		return
	}
	if h.All == 0 {
		p.Nothing(nodes.All, "no node has a lease")
		return
	}
	late := h.Older(limit)
	var left string
	if h.Left > 0 {
		left = fmt.Sprintf("%s left by deleted nodes", checks.Count(h.Left, "lease"))
	}
	switch {
	case len(late) == 0 && len(h.Late) > 0:
		p.OK(nodes.All, "the oldest of %s was renewed %s ago",
			checks.Count(h.All, "lease"), checks.Span(h.Late[0].Age)).Note(checks.NoteDetail, "%s", left).
			SawAmount(nodes.Leases, h.Late[0].Node, checks.SpanOf(h.Late[0].Age), checks.SpanOf(limit), graceSource)
	case len(late) == 0:
		p.OK(nodes.All, "%s renewed within 20s", checks.Count(h.All, "lease")).Note(checks.NoteDetail, "%s", left).
			Saw(nodes.Leases, "older than 20s", "0", checks.Span(limit), graceSource)
	case len(late) > each:
		var some []string
		for _, b := range late {
			some = append(some, b.Node)
		}
		p.Warn(nodes.All, "%d of %s were not renewed for %s, the oldest for %s: %s",
			len(late), checks.Count(h.All, "lease"), checks.Span(limit), checks.Span(late[0].Age), checks.List(some, 3)).
			SawAmount(nodes.Leases, "stale", checks.CountOf(len(late)), checks.CountOf(0), graceSource).Number("nodes", float64(len(late)))
	default:
		for _, b := range late {
			v := p.Warn(target(b.Node), "the kubelet has not renewed its lease for %s (the grace period is %s)",
				checks.Span(b.Age), checks.Span(limit)).
				SawAmount(nodes.Leases, "age", checks.SpanOf(b.Age), checks.SpanOf(limit), graceSource).
				Number("age", b.Age.Seconds()).Mark("node=" + b.Node)
			timeline.Since(v, p.Now().Add(-b.Age))
		}
	}
	if len(late) < h.All { // else no write may succeed, and the controller could not mark any node
		reportUnmarked(p, h.Older(limit+takeover))
	}
}

// takeover is how much later than the grace period a node may be marked. A new leader needs up to 15 seconds, and then gives
// every node a whole grace period (kubernetes, pkg/controller/nodelifecycle, tryUpdateNodeHealth).
const takeover = 2 * time.Minute

// reportUnmarked blames the node lifecycle controller for the nodes that are still Ready long after their last heartbeat.
func reportUnmarked(p *checks.Pass, late []nodes.Heartbeat) {
	health, gap := checks.One(p, nodes.Conditions)
	if gap != nil || health.Unreported > 0 || health.Failing > len(health.NotReady) {
		return
	}
	marked := names(health.NotReady)
	i := slices.IndexFunc(late, func(b nodes.Heartbeat) bool { return !slices.Contains(marked, b.Node) })
	if i < 0 {
		return
	}
	b := late[i]
	v := p.Warn(collectors.Target{Component: collectors.Controllers},
		"its node lifecycle controller has left node %s Ready, %s after the node's last heartbeat", b.Node, checks.Span(b.Age)).
		Note(checks.NoteCaveat, "a node whose clock is that far behind looks the same").
		SawAmount(nodes.Leases, b.Node, checks.SpanOf(b.Age), checks.SpanOf(grace(p)), graceSource).
		Observes(condition.NotReconciled).On(condition.Controllers, "").With(condition.Queue, "node_lifecycle_controller").
		Flag(condition.Inferred).Flag(condition.OthersRenewed).Flag(function.InPart).
		OnlyRemedy(checks.Remedy{Title: "read the controller manager's log", Command: "{logs kube-controller-manager 1h}", Risk: checks.ReadOnly})
	timeline.Since(v, p.Now().Add(grace(p)-b.Age))
}
