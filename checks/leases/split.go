package leases

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed split.md
var splitDoc string

// Split looks for components of which more than one instance leads.
var Split = &checks.Check{
	ID:        "lease-split-metric",
	Component: collectors.Leases,
	Title:     "no two instances of a component lead at once",
	Doc:       splitDoc,
	Observes:  condition.SplitBrain,
	Needs:     []collectors.Any{scheduler.Elected.Claims, controllers.Elected.Claims, scheduler.Elected.Instances, controllers.Elected.Instances},
	Remedies: []checks.Remedy{
		{Title: "show the lease holder", Command: "kubectl -n kube-system get lease {component}", Risk: checks.ReadOnly},
		{
			Title:   "restart the replica that does not hold the lease",
			Command: "{restart {component}}",
			Cost:    effect.Cost{Restarts: "that replica"},
			Risk:    checks.Disruptive,
			Where:   effect.Node,
		},
	},
	Run: func(p *checks.Pass) {
		split(p, scheduler.Elected)
		split(p, controllers.Elected)
	},
}

func split(p *checks.Pass, e *leases.Elected) {
	as, gap := checks.All(p, e.Claims)
	if gap != nil {
		p.Unknown(e.Self(), gap)
		return
	}
	var lead, both []string
	electing := 0
	var missing *collectors.Gap
	for _, a := range as {
		switch {
		case a.Gap != nil && stopped(p, e, a.Target):
			// no process, no leader
		case a.Gap != nil:
			missing = a.Gap
		case a.Value.Elects:
			electing++
			if a.Value.Leads {
				lead = append(lead, a.Target.Name)
			}
			if a.Value.Leads && a.Value.Led {
				both = append(both, a.Target.Name)
			}
		}
	}
	saw := func(v *checks.Verdict) {
		v.SawAmount(e.Claims, "take themselves for the leader", checks.CountOf(len(lead)), checks.CountOf(1), "client-go leader election")
	}
	switch {
	case len(both) > 1:
		saw(p.Critical(e.Self(), "split brain: %s claimed leadership throughout the run", checks.List(both, 3)).Mark("split"))
	case missing != nil:
		p.Unknown(e.Self(), missing)
	case electing < 2:
		p.Nothing(e.Self(), "fewer than two replicas could lead")
	case len(lead) > 1:
		// The instances are not asked in the same moment: the lease may have
		// changed hands in between.
		saw(p.OK(e.Self(), "%s claimed leadership only at the end of the run, possibly in a leader change", checks.List(lead, 3)))
	default:
		saw(p.OK(e.Self(), "%d of %s claims leadership", len(lead), checks.Count(electing, "instance")))
	}
}
