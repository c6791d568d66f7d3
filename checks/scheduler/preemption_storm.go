package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed preemption_storm.md
var preemptionStormDoc string

// PreemptionStorm looks for a scheduler that makes room all the time.
var PreemptionStorm = &checks.Check{
	ID:        "scheduler-preemption-storm",
	Component: collectors.Scheduler,
	Title:     "preemption is rare",
	Doc:       preemptionStormDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{scheduler.Tallies, scheduler.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "list the preempted pods",
			Command: "kubectl get events -A --field-selector reason=Preempted",
			Risk:    checks.ReadOnly,
		},
		{Title: "list the PriorityClasses", Command: "kubectl get priorityclasses", Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{stormRateAt},
	Run:        preemptionStorm,
}

// stormRate, attempts a second, is experience.
const stormRate = 1.0

var stormRateAt = checks.NewThreshold("warn", checks.InRate, stormRate, "preemption attempts", "project default")

func preemptionStorm(p *checks.Pass) {
	for t, n := range leases.EachLeader(p, scheduler.Elected, scheduler.Tallies) {
		switch {
		case !n.Served:
			p.Nothing(t, "no preemption attempts yet")
			continue
		case n.Broken != "":
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "preemption rate unknown: %s", n.Broken))
			continue
		}
		s, rate := checks.OK, n.Preemptions/n.Elapsed.Seconds()
		limit := p.At(stormRateAt)
		if rate > limit {
			s = checks.Warning
		}
		p.Judge(t, s, "%.0f preemption attempts in %s", n.Preemptions, checks.Span(n.Elapsed)).
			SawAmount(scheduler.Tallies, "attempts a second", checks.RateOf(rate).As("%.2g", rate), checks.RateOf(limit).As("%g", limit), stormRateAt.Source).
			Number("rate", rate)
	}
}
