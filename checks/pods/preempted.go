package pods

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/autoscaler"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

// preempted reports the groups that lost their room, by what took it, and returns the others.
func preempted(p *checks.Pass, groups []pods.Group) (rest []pods.Group, found bool) {
	by, displacers := map[string]pods.Group{}, map[string]pending.Displacer{}
	for _, g := range groups {
		d, example, ok := displacerOf(p, g)
		if !ok {
			rest = append(rest, g)
			continue
		}
		name := cmp.Or(d.Workload, d.ID)
		if all, ok := by[name]; ok {
			all.Count, all.Oldest, all.Newest = all.Count+g.Count, max(all.Oldest, g.Oldest), min(all.Newest, g.Newest)
			all.Namespaces, all.Deployments = union(all.Namespaces, g.Namespaces), union(all.Deployments, g.Deployments)
			by[name] = all
		} else {
			g.Example = example.ID()
			by[name], displacers[name] = g, d
		}
	}
	for _, name := range slices.Sorted(maps.Keys(by)) {
		group := []pods.Group{by[name]}
		explain(p, group)
		g, d := group[0], displacers[name]
		grace := graceOf(g, firm)
		grace.Futile = autoscaler.For(p, g.Example) == ""
		blocked := obstaclesOf(p, g, blocker{})
		v := p.Warn(collectors.Target{Component: collectors.Pods, Name: "preempted-by/" + d.Name()},
			"%s: %s", been(g, "unschedulable"), d).About(severalPods).Note(checks.NoteReason, "%s", blocked.cause)
		grace.Apply(blocked.annotate(v)).
			Blames(condition.PodsPreempted).Measure(condition.Pods, float64(g.Count)).With(pending.ExamplePod, g.Example).
			Saw(controllers.Preemptors, "preemptor", d.ID+" got a node right after "+g.Example+" was created", "", "")
		v.Observation.Says, v.Formerly = condition.Suggests, []collectors.Target{pods.All}
		waitersOf(g).Cover(v)
		if exampleOf(p, g).Priority >= 0 && !waitersOf(g).Chronic() { // a negative priority asks to be preempted
			v.Flag(condition.Failure)
		}
		if len(g.Deployments) > 0 {
			v.Saw(pods.Pending, "Deployments", checks.List(g.Deployments, 5), "", "")
		}
		for _, owner := range g.Deployments {
			v.Mark("deployment="+owner).With(condition.Owner, "Deployment "+owner)
		}
	}
	return rest, len(by) > 0
}

// displacerOf returns what preempted at least half of a group's pods, and the first of those.
func displacerOf(p *checks.Pass, g pods.Group) (d pending.Displacer, example pods.Waiter, ok bool) {
	preemptors, _ := checks.One(p, controllers.Preemptors) // large clusters do not list their pods
	waiters, _ := checks.One(p, pods.Waiting)              // it shares its request with the group
	n := 0
	for _, w := range waiters.Pods {
		age := waiters.At.Sub(w.Since)
		if w.Cause != g.Cause || w.Key != g.Key || age < g.Newest || age > g.Oldest || !slices.Contains(g.Namespaces, w.Namespace) {
			continue
		}
		if x, ok := pending.DisplacerOf(w, preemptors); ok {
			if n++; n == 1 || w.Since.Before(example.Since) {
				d, example = x, w
			}
		}
	}
	return d, example, n > 0 && 2*n >= g.Count && !exceedsNodes(p, example)
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
