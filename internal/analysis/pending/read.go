package pending

import (
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
)

// Facts returns the facts that Read needs. Most of them are asked for only where
// something waits.
func Facts() []collectors.Any {
	return []collectors.Any{
		pods.Waiting, pods.Starts, pods.Volumes, pods.Trails, placement.All, nodes.Conditions, nodes.Taints, cluster.Instances,
		controllers.Lacking, controllers.RefusedPods, controllers.QuotaNumbers, controllers.ComparedClaims, controllers.Preemptors,
	}
}

// Read makes the table of a snapshot. What the schedulers do is read apart, as it
// takes a window: see SchedulerFacts.
func Read(s *collectors.Snapshot, sched Schedulers, keep Filter, most int) Table {
	in, unseen := input(s)
	in.Schedulers, in.Keep, in.Most = sched, keep, most
	g := newGrouper(in)
	t := Table{At: s.At.UTC(), Groups: g.all(), Unseen: unseen, NotListed: in.Waiters.Over, grouper: g}
	for _, g := range t.Groups {
		t.Pending += g.Pods
	}
	refused := NotCreatedGroups(in)
	for _, g := range refused {
		t.NotCreated += g.Pods
	}
	t.Groups = append(refused, t.Groups...)
	sortGroups(t.Groups)
	if t.Groups == nil {
		t.Groups = []Group{}
	}
	for _, g := range t.Groups {
		if g.Verdict == nil {
			continue
		}
		for _, what := range g.Verdict.NotModelled {
			if !slices.Contains(t.NotModelled, what) {
				t.NotModelled = append(t.NotModelled, what)
			}
		}
	}
	slices.Sort(t.NotModelled)
	return t
}

// either reads a fact, or the cheaper form of it that doctor collects.
func either[T any](s *collectors.Snapshot, full, bounded *collectors.Fact[T]) (T, *collectors.Gap) {
	v, gap := full.One(s)
	if gap != nil && gap.Reason == collectors.NotAsked {
		if w, g := bounded.One(s); g == nil || g.Reason != collectors.NotAsked {
			return w, g
		}
	}
	return v, gap
}

// input takes out of a snapshot what bears on pods that wait. What is not known is
// in the second result.
func input(s *collectors.Snapshot) (Input, []Unseen) {
	var in Input
	unseen := []Unseen{}
	miss := func(what string, g *collectors.Gap) bool {
		if g != nil && g.Reason != collectors.OutOfScope {
			unseen = append(unseen, Unseen{what, g.Reason, g.Detail, g.Remedy, g.Kind})
		}
		return g != nil
	}
	access, _ := cluster.HowReached.One(s)
	in.IsCluster = access.Server != ""
	var gap *collectors.Gap
	in.Configured, gap = placement.Configured(s)
	miss("the configuration of the scheduler", gap)
	in.Waiters, gap = pods.Waiting.One(s)
	if miss(pendingPods, gap) {
		in.Waiters = pods.Waiters{At: s.At}
	} else {
		w, gap := either(s, placement.All, placement.Seen)
		if !miss("what the scheduler looks at", gap) {
			in.World = &w
			for _, g := range w.Gaps {
				if g.Gap.Reason != collectors.Absent {
					miss(string(g.Kind), g.Gap)
				}
			}
		}
		in.Starts, gap = either(s, pods.Starts, pods.LateStarts)
		miss("events of pods that start", gap)
		in.Volumes, gap = pods.Volumes.One(s)
		miss("volume claims of waiting pods", gap)
		if in.Trail, gap = either(s, pods.Trails, pods.LateTrails); gap != nil && gap.Reason != collectors.NotAsked {
			miss("events of claims and autoscalers", gap)
		}
		in.Taints, _ = nodes.Taints.One(s) // these two only add to the scheduler's message
		in.Unbound, _ = controllers.ComparedClaims.One(s)
		in.Preemptors, _ = controllers.Preemptors.One(s) // large clusters have none
		in.Logs, _ = logs.Seen.One(s)                    // only if the run read logs anyway
	}
	if h, gap := nodes.Conditions.One(s); gap == nil {
		in.NotReady = h.NotReady
	}
	in.Shortage, gap = controllers.Lacking.One(s)
	if miss(lackingWorkloads, gap) {
		in.Shortage = controllers.Shortage{At: s.At}
	} else {
		miss(lackingWorkloads, in.Shortage.Unseen)
		in.Refused, gap = controllers.RefusedPods.One(s)
		miss(refusalEvents, gap)
	}
	in.Quotas, gap = controllers.QuotaNumbers.One(s)
	miss("resource quotas", gap)
	return in, unseen
}
