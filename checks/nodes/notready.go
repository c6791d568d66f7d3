package nodes

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/checks/internal/reason"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed notready.md
var notReadyDoc string

// NotReady checks that every schedulable node is Ready.
var NotReady = &checks.Check{
	ID:        "node-notready",
	Component: collectors.Nodes,
	Title:     "every schedulable node is Ready",
	Doc:       notReadyDoc,
	Observes:  condition.NodeNotReady,
	Needs:     []collectors.Any{nodes.Conditions, nodes.Leases, cluster.Clock, cluster.HowReached},
	Remedies: []checks.Remedy{
		{Title: "show the node's conditions and events", Command: `kubectl describe node {node}`, Risk: checks.ReadOnly},
		{
			Title:   "check the kubelet and its log",
			Command: `{kubelet-status}; {kubelet-log}`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
	},
	Run: notReady,
}

const (
	// settles is how long a node may say that it is not ready: its kubelet or its
	// runtime restarts. Experience; kubernetes-mixin KubeNodeNotReady waits for
	// 15 minutes. Silence has lasted for the grace period when it is told.
	settles = time.Minute
	// joins is how long a new node may take. Experience.
	joins = 5 * time.Minute
)

func notReady(p *checks.Pass) {
	h, ok := conditions(p)
	if !ok {
		return
	}
	if h.All == 0 {
		p.Nothing(nodes.All, "the cluster has no Node objects")
		return
	}
	at, ready := clock.Server(p), h.All-h.Failing-h.Unreported
	var bad, waiting []nodes.Node
	for _, n := range h.NotReady {
		switch {
		case n.Virtual || n.Cordoned && ready > 0 && !n.ControlPlane: // a cordon does not relieve a node of its static pods
		case readyGrace(h, n, at).Waiting():
			waiting = append(waiting, n)
		default:
			bad = append(bad, n)
		}
	}
	if len(bad)+len(waiting) == 0 {
		p.OK(nodes.All, "%d of %s Ready", ready, checks.Count(h.All, "node")).Note(checks.NoteDetail, "%s", others(h.NotReady)).
			SawAmount(nodes.Conditions, "not ready", checks.CountOf(h.Failing), checks.CountOf(0), "")
		return
	}
	unlisted := h.Failing - len(h.NotReady) // they are the latest to fail
	if len(bad) == 0 {
		reportNotReady(p, h, waiting, len(waiting)+unlisted)
		return
	}
	reportNotReady(p, h, bad, len(bad)+unlisted)
	if len(waiting) <= each {
		reportNotReady(p, h, waiting, len(waiting))
	}
}

// conditionGrace is the grace period of a node that joins the cluster, or whose kubelet restarts.
func conditionGrace(n nodes.Node, at time.Time) timeline.Grace {
	if age := at.Sub(n.Created); age < joins {
		return timeline.Grace{Age: age, Undated: n.Undated, Wait: joins}
	}
	return timeline.Grace{Age: at.Sub(n.Since), Undated: n.Undated, Wait: settles}
}

// readyGrace does not wait for a silent node, or when pods have nowhere else to run.
func readyGrace(h nodes.Health, n nodes.Node, at time.Time) timeline.Grace {
	g := conditionGrace(n, at)
	g.Futile = n.Silent || h.Workers.Outage() || h.Failing+h.Unreported == h.All
	return g
}

// reportNotReady reports nodes that are all inside, or all past, their grace period.
func reportNotReady(p *checks.Pass, h nodes.Health, bad []nodes.Node, count int) {
	at, quiet := clock.Server(p), silence(p)
	if count > each && len(bad) > 0 {
		cause, message := readiness(bad[0], at, quiet)
		if !bad[0].Silent {
			message.Writer = bad[0].Name
		}
		v := p.Warn(nodes.All, "%d of %s are NotReady (%s)", count, checks.Count(h.All, "node"), checks.List(names(bad), 3)).
			Note(checks.NoteReason, "%s", phrase.Explain(bad[0].Name, cause)).Quote(message).
			SawAmount(nodes.Conditions, "not ready", checks.CountOf(count), checks.CountOf(0), "").Number("nodes", float64(count))
		cover(readyGrace(h, bad[0], at).Apply(v), h, h.Failing)
		onset(v, h, bad)
		if !slices.ContainsFunc(bad, func(n nodes.Node) bool { return n.Message != bad[0].Message }) {
			reason.Logged(condition.Kubelet, bad[0].Message).Explain(v)
		}
		for _, n := range bad {
			v.Saw(nodes.Conditions, n.Name, cmp.Or(n.Message, "NotReady"), "", "").With(condition.Node, n.Name)
		}
		return
	}
	for _, n := range bad {
		cause, message := readiness(n, at, quiet)
		v := p.Warn(target(n.Name), "%s", cause).Quote(message).With(condition.Node, n.Name)
		cover(readyGrace(h, n, at).Apply(v), h, h.Failing)
		if h.All == 1 && isWholeCluster(p, n) {
			v.Flag(condition.ClusterWide)
		}
		onset(v, h, []nodes.Node{n})
		if n.Message != "" {
			v.Saw(nodes.Conditions, "Ready", n.Message, "", "")
		}
		if n.ControlPlane {
			v.Mark("control-plane")
		}
		if n.Silent {
			v.Flag(condition.Silent)
			continue
		}
		why := reason.Logged(condition.Kubelet, n.Message)
		why.Explain(v)
		if why.IsSpecific() {
			why.Annotate(v)
		}
	}
}

// isWholeCluster reports whether the only node in sight is the only one there is. Files may hold one node of many, and a
// cluster of one node has its control plane on it.
func isWholeCluster(p *checks.Pass, n nodes.Node) bool {
	_, undated := checks.One(p, cluster.Clock)
	access, _ := checks.One(p, cluster.HowReached)
	return undated == nil && (access.Server != "" || n.ControlPlane)
}

// cover flags a finding whose condition holds on most nodes, or leaves no healthy worker.
// A single node does not count: it may be the only one that was described.
func cover(v *checks.Verdict, h nodes.Health, failing int) *checks.Verdict {
	if h.All > 1 && 2*failing > h.All || h.Workers.Outage() {
		v.Flag(condition.ClusterWide)
	}
	return v
}

// readiness describes the Ready condition of a node that is not ready.
func readiness(n nodes.Node, at time.Time, leaseAges map[string]time.Duration) (cause string, message checks.Quote) {
	message.Text = n.Message
	if !n.Silent {
		cause = "the node is NotReady"
		if hasDuration(n, at) {
			cause = describe("the node has been NotReady", n, at)
		}
		if why := reason.Logged(condition.Kubelet, n.Message); why.IsSpecific() {
			return phrase.Explain(cause, why.Diagnosis), why.Quote
		}
		return cause, message
	}
	if age, ok := leaseAges[n.Name]; ok {
		return "the kubelet has sent no heartbeat for " + checks.Span(age) + " (Ready=Unknown)", message
	}
	return "the kubelet sends no heartbeat (" + describe("Ready=Unknown", n, at) + ")", message
}

// silence is how long ago the nodes of which little is heard renewed their
// lease. Since when a node is Unknown says less: it is so only after the grace
// period.
func silence(p *checks.Pass) map[string]time.Duration {
	out := map[string]time.Duration{}
	h, _ := checks.One(p, nodes.Leases)
	for _, b := range h.Late {
		out[b.Node] = b.Age
	}
	return out
}

// others mentions nodes that are not ready and need not be.
func others(ns []nodes.Node) string {
	if len(ns) == 0 {
		return ""
	}
	return fmt.Sprintf("ignoring %s (cordoned or virtual)", checks.List(names(ns), 3))
}
