package run

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/model/budget"
)

// locateDelay weighs the findings about load and latency against where the requests' time goes.
func (s Spec) locateDelay(r Result) Result {
	r.Findings, r.unweighed = s.delays(r).Weigh(r.Findings)
	return r
}

// delays returns what the views of a result measured about latency.
func (s Spec) delays(r Result) bottleneck.Input {
	views := r.viewpoints()
	in := bottleneck.Input{Budgets: budget.All(views...), Etcd: budget.ReadEtcd(views...), HasCompetitor: map[string]bool{}}
	if !s.Loose {
		in.Start = s.Started
	}
	for _, u := range r.usages() {
		in.HasCompetitor[u.Node] = u.hasCompetitor()
	}
	return in
}

// hasCompetitor reports whether something used more CPU in the window than any control-plane component.
func (u usage) hasCompetitor() bool {
	_, found := hostchecks.TakerOf(u.Between(u.window.From, u.window.To), hostchecks.CPU)
	return found
}

func (v View) hasCompetitor() bool { return slices.ContainsFunc(v.usages(), usage.hasCompetitor) }

// beforeWeighing returns a view's findings without what [Spec.locateDelay] concluded from that view alone.
func (v View) beforeWeighing() []checks.Finding {
	findings := slices.Clone(v.Findings)
	for _, original := range v.unweighed {
		i := slices.IndexFunc(findings, func(f checks.Finding) bool {
			return f.Check == original.Check && f.Target.Is(original.Target) && f.Observation.During == original.Observation.During
		})
		if i >= 0 {
			findings[i] = original
		}
	}
	return findings
}
