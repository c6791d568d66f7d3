package nodes

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed uninitialized.md
var uninitializedDoc string

// Uninitialized looks for nodes that the cloud controller manager does not
// take up: hardly any pod may run on them.
var Uninitialized = &checks.Check{
	ID:        "ccm-uninitialized-nodes",
	Component: collectors.Nodes,
	Title:     "every node is initialised by the cloud controller manager",
	Doc:       uninitializedDoc,
	Observes:  condition.NodeUninitialized,
	Needs:     []collectors.Any{nodes.Uninitialized, nodes.Conditions, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title:   "check that the cloud controller manager is running and tolerates the taint",
			Command: `kubectl -n kube-system get pods -o wide | grep cloud-controller-manager`,
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "read the cloud controller manager's log for cloud API and credential errors",
			Command: `{logs cloud-controller-manager}`,
			Risk:    checks.ReadOnly,
		},
		{Title: "check that the cloud controller manager supports this Kubernetes version", Command: `kubectl version`, Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{uninitializedWarnAt},
	Run:        uninitialized,
}

const (
	// uninitializedWarn is how long a cloud may take over a new node. It
	// never goes beyond a warning: no public source has a number.
	uninitializedWarn   = 2 * time.Minute
	uninitializedSource = "project default"
)

var uninitializedWarnAt = checks.NewThreshold("warn", checks.InSeconds, checks.Secs(uninitializedWarn),
	"that a node waits for its cloud provider", uninitializedSource)

func uninitialized(p *checks.Pass) {
	if onlyTable(p) {
		return
	}
	w, gap := checks.One(p, nodes.Uninitialized)
	if gap != nil {
		p.Unknown(nodes.All, gap)
		return
	}
	if w.Count == 0 {
		p.OK(nodes.All, "none of %s waits for a cloud controller manager", checks.Count(w.All, "node")).
			SawAmount(nodes.Uninitialized, "waiting", checks.CountOf(0), checks.NoLimit, "")
		return
	}
	of := fmt.Sprintf("%d of %s", w.Count, checks.Count(w.All, "node"))
	verb := "wait"
	if w.Count == 1 {
		verb = "waits"
	}
	skew, gap := checks.One(p, cluster.Clock)
	if gap != nil {
		p.Unknown(nodes.All, gap)
		return
	}
	age, duration := p.Now().Add(skew).Sub(w.Oldest), ""
	if age != timeline.UnknownAge {
		duration = "; the wait began " + checks.Span(age) + " ago"
	}
	v := p.Warn(nodes.All, "%s %s for the cloud controller manager to remove the uninitialized taint (%s)%s",
		of, verb, checks.List(w.Names, 3), duration).
		SawAmount(nodes.Uninitialized, "waiting", checks.CountOf(w.Count), checks.CountOf(0), "").Number("nodes", float64(w.Count))
	if age != timeline.UnknownAge {
		v.SawAmount(nodes.Uninitialized, "oldest", checks.SpanOf(age), checks.SpanOf(p.Span(uninitializedWarnAt)), uninitializedSource)
	}
	timeline.Grace{Age: age, Undated: w.Undated > 0, Wait: p.Span(uninitializedWarnAt)}.Apply(v)
}
