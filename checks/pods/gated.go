package pods

import (
	_ "embed"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

//go:embed gated.md
var gatedDoc string

// Gated checks that no pod is SchedulingGated.
var Gated = &checks.Check{
	ID:        "scheduler-gated-pods",
	Component: collectors.Pods,
	Title:     "no pod is SchedulingGated",
	Doc:       gatedDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{pods.Pending, pods.Waiting},
	Remedies: []checks.Remedy{
		{Title: "list the pods by gate", Command: `ktriage pending`, Risk: checks.ReadOnly},
	},
	Run: gated,
}

func gated(p *checks.Pass) {
	c, gap := checks.One(p, pods.Pending)
	if gap != nil {
		p.Unknown(pods.All, gap)
		return
	}
	groups := c.By(pods.Gated)
	if len(groups) == 0 {
		p.OK(pods.All, "%s, none SchedulingGated", checks.Count(c.Total, "pending pod")).
			SawAmount(pods.Pending, "gated", checks.CountOf(0), checks.NoLimit, "")
		return
	}
	if forgotten(p, groups) {
		return
	}
	all := c.Sum(pods.Gated)
	var gates []string
	for _, g := range groups {
		gates = append(gates, g.Key)
	}
	// A job queue holds pods back for days.
	v := p.Info(pods.All, "%s, by gate %s",
		been(all, "SchedulingGated"), checks.List(gates, 3)).
		Number("pods", float64(all.Count)).Number("oldest", all.Oldest.Seconds())
	for _, g := range groups[:min(len(groups), 5)] {
		v.SawAmount(pods.Pending, "gate "+g.Key, checks.CountOf(g.Count), checks.NoLimit, "")
	}
}

// gatedFor is how long a gate may hold a service's pod (heuristic).
const gatedFor = 5 * time.Minute

// forgotten reports a long-running workload whose pod a gate has held for long. Jobs, and pods that Kueue
// has queued, wait on purpose.
func forgotten(p *checks.Pass, groups []pods.Group) bool {
	for _, g := range groups {
		w := exampleOf(p, g)
		service := w.Owner.Kind == "Deployment" || w.Owner.Kind == "StatefulSet" || w.Owner.Kind == "DaemonSet"
		if !service || g.Oldest < gatedFor || strings.Contains(g.Key, "kueue.x-k8s.io/") {
			continue
		}
		waitersOf(g).Cover(p.Warn(pods.All, "%s: no controller has removed the gate %s", been(g, "SchedulingGated"), g.Key)).
			SawAmount(pods.Pending, "oldest", checks.SpanOf(g.Oldest), checks.SpanOf(gatedFor), "project default").
			Number("pods", float64(g.Count)).Number("oldest", g.Oldest.Seconds()).Observes(condition.PodsUnschedulable).Mark(pending.Gated).
			With(condition.Owner, w.Owner.Kind+" "+w.Namespace+"/"+w.Owner.Name).With(pending.ExamplePod, g.Example).With(addon.Gate, w.Gates...)
		return true
	}
	return false
}
