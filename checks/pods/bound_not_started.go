package pods

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/pods"
)

//go:embed bound_not_started.md
var boundNotStartedDoc string

// BoundNotStarted checks that kubelets acknowledge the pods bound to their nodes.
var BoundNotStarted = &checks.Check{
	ID:        "pod-bound-not-started",
	Component: collectors.Pods,
	Title:     "kubelets acknowledge the pods bound to their nodes",
	Doc:       boundNotStartedDoc,
	Observes:  condition.PodsNotStarting,
	Needs:     []collectors.Any{pods.Pending},
	Remedies: []checks.Remedy{
		{Title: "show the node's conditions", Command: `kubectl describe node {node}`, Risk: checks.ReadOnly},
		{Title: "read the kubelet's log", Command: `{kubelet-log}`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: boundNotStarted,
}

const (
	// notStartedFor is far more than a kubelet needs to acknowledge a pod: it
	// is told by a watch. It is experience, so it ends at a warning.
	notStartedFor = 2 * time.Minute
	// maxNodes is how many nodes get a finding of their own. If it is more, it
	// is not the nodes.
	maxNodes = 5
)

func boundNotStarted(p *checks.Pass) {
	c, gap := checks.One(p, pods.Pending)
	if gap != nil {
		p.Unknown(pods.All, gap)
		return
	}
	var late, waiting []pods.Group
	for _, g := range c.By(pods.NotStarted) {
		if graceOf(g, notStartedFor).Waiting() {
			waiting = append(waiting, g)
		} else {
			late = append(late, g)
		}
	}
	if len(late)+len(waiting) == 0 {
		p.OK(pods.All, "%s, none unacknowledged by its kubelet for more than %s",
			checks.Count(c.Total, "pending pod"), checks.Span(notStartedFor)).
			SawAmount(pods.Pending, "not started", checks.CountOf(0), checks.NoLimit, "")
	}
	unacknowledged(p, late)
	if len(late) <= maxNodes { // otherwise the finding about all nodes is taken
		unacknowledged(p, waiting)
	}
}

// unacknowledged reports groups by node.
func unacknowledged(p *checks.Pass, nodes []pods.Group) {
	if len(nodes) > maxNodes {
		all := pods.Census{Groups: nodes}.Sum(pods.NotStarted)
		var names []string
		for _, g := range nodes {
			names = append(names, g.Key)
		}
		saw(p.Warn(pods.All, "the kubelets on %s have not acknowledged %s%s",
			checks.List(names, 3), named(overdue(all, all.Past2m), all.Example, ","), upTo(all)), all)
		return
	}
	for _, g := range nodes {
		t := collectors.Target{Component: collectors.Pods, Name: g.Key, Node: g.Key}
		saw(p.Warn(t, "the kubelet has not acknowledged %s%s", named(overdue(g, g.Past2m), g.Example, ","), upTo(g)).
			About(condition.Ref{Kind: "Node", Name: g.Key, Node: g.Key}), g)
	}
}

func saw(v *checks.Verdict, g pods.Group) {
	n := overdue(g, g.Past2m)
	graceOf(g, notStartedFor).Apply(v).SawAmount(pods.Pending, "not started", checks.CountOf(n), checks.CountOf(0), "").
		SawAmount(pods.Pending, "oldest", checks.SpanOf(g.Oldest), checks.SpanOf(notStartedFor), "project default").
		Number("pods", float64(n)).Number("oldest", g.Oldest.Seconds())
}
