package leases

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed election_off.md
var electionOffDoc string

// ElectionOff looks for several instances of a component that do not agree on
// one leader, because some elect none or elect by another lock.
var ElectionOff = &checks.Check{
	ID:        "lease-election-off",
	Component: collectors.Leases,
	Title:     "all replicas of a component use the same leader election lock",
	Doc:       electionOffDoc,
	Observes:  condition.ElectionMisconfigured,
	Needs:     []collectors.Any{scheduler.Elected.Instances, controllers.Elected.Instances},
	Remedies: []checks.Remedy{
		{Title: "compare the replicas' flags", Command: "{args {component} --leader-elect}", Risk: checks.ReadOnly},
		{
			Title:   "correct the leader election flags of {component}",
			Command: "{flags {component} --leader-elect, --leader-elect-resource-name}",
			Risk:    checks.Disruptive,
			Where:   effect.Node,
		},
	},
	Run: func(p *checks.Pass) {
		electionOffCheck(p, scheduler.Elected)
		electionOffCheck(p, controllers.Elected)
	},
}

func electionOffCheck(p *checks.Pass, e *leases.Elected) {
	as, gap := checks.All(p, e.Instances)
	if gap != nil {
		p.Unknown(e.Self(), gap)
		return
	}
	var off, locks, other []string
	for _, a := range as {
		switch {
		case a.Gap != nil:
			p.Unknown(e.Self(), a.Gap)
			return
		case a.Value.MadeUp:
			p.Unknown(e.Self(), collectors.Gapf(collectors.NotAsked, "the input does not include all of its pods"))
			return
		case a.Value.Flag("leader-elect", "true") == "false":
			off = append(off, a.Target.Name)
			continue
		}
		lock := a.Value.Flag("leader-elect-resource-namespace", "kube-system") + "/" + a.Value.Flag("leader-elect-resource-name", string(e.Role))
		if len(locks) > 0 && lock != locks[0] {
			other = append(other, a.Target.Name+" uses "+lock)
		}
		locks = append(locks, lock)
	}
	saw := func(v *checks.Verdict) {
		v.Saw(e.Instances, "--leader-elect=false", fmt.Sprint(len(off)), fmt.Sprintf("of %d", len(as)), "kube-scheduler, kube-controller-manager: true by default").Mark("split")
	}
	switch {
	case len(off) > 0 && len(as) > 1:
		saw(p.Warn(e.Self(), "of %s, %d run with --leader-elect=false (%s) and are always active", checks.Count(len(as), "instance"), len(off), checks.List(off, 3)).
			With(condition.FlagName, "leader-elect"))
	case len(other) > 0:
		saw(p.Warn(e.Self(), "%s do not all use lock %s: %s", checks.Count(len(as), "instance"), locks[0], checks.List(other, 3)).
			WithEffect("each lock has its own leader").With(condition.FlagName, "leader-elect-resource-name", "leader-elect-resource-namespace"))
	case len(off) == 1:
		p.OK(e.Self(), "single instance without leader election").SawAmount(e.Instances, "--leader-elect=false", checks.CountOf(1), checks.NoLimit, "")
	default:
		p.OK(e.Self(), "%s with lock %s", checks.Count(len(as), "instance"), locks[0]).SawAmount(e.Instances, "--leader-elect=false", checks.CountOf(0), checks.NoLimit, "")
	}
}
