package judge

import (
	"slices"

	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/model/budget"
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
	return in
}

// hasCompetitor reports whether something used more CPU in the window than any control-plane component.
func (u Usage) hasCompetitor() bool {
	_, found := hostchecks.TakerOf(u.Between(u.Window.From, u.Window.To), hostchecks.CPU)
	return found
}

func (v View) hasCompetitor() bool { return slices.ContainsFunc(v.Usages(), Usage.hasCompetitor) }
