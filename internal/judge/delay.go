package judge

import (
	"slices"

	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
)

// locateDelay weighs the findings about load and latency against where the requests' time goes. One of several viewpoints
// sees only a part of that time, so its findings stay as they are until all are combined.
func (j Judge) locateDelay(r Result) Result {
	delays := j.Delays(r)
	if j.OneOfSeveral {
		r.provisional, r.diagnosedFrom = &delays, nil
		return r
	}
	r.Findings = delays.Weigh(r.Findings)
	return r
}

// Delays returns what the views of a result measured about latency.
func (j Judge) Delays(r Result) bottleneck.Input {
	views := r.Viewpoints()
	in := bottleneck.Input{Start: j.start(), Budgets: budget.All(views...), Etcd: budget.ReadEtcd(views...), HasCompetitor: map[string]bool{}}
	for _, u := range r.Usages() {
		in.HasCompetitor[u.Node] = u.hasCompetitor()
	}
	in.RunQueueWait = runQueueWaits(views)
	return in
}

// runQueueWaits returns the time in each second that the threads of each node's API server waited for a CPU.
func runQueueWaits(views []*collectors.Snapshot) map[string]float64 {
	waits := map[string]float64{}
	for _, s := range views {
		node, _ := host.Nodes.One(s)
		span, gap := host.Loads.One(s)
		if gap != nil || span.First == nil || span.Seconds() <= 0 {
			continue
		}
		before, hasFirst := span.First.Queued[host.APIServer]
		if after := span.Last.Queued[host.APIServer]; hasFirst && after > 0 && after >= before {
			waits[node.Name] = (after - before) / span.Seconds()
		}
	}
	return waits
}

// hasCompetitor reports whether something used more CPU in the window than any control-plane component.
func (u Usage) hasCompetitor() bool {
	_, found := hostchecks.TakerOf(u.Between(u.Window.From, u.Window.To), hostchecks.CPU)
	return found
}

func (v View) hasCompetitor() bool { return slices.ContainsFunc(v.Usages(), Usage.hasCompetitor) }
