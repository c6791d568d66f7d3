package remediate

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/edit"
)

// invariantsID guards every step of a membership change, also in a stored plan that does not list it.
const invariantsID = "cure-invariants"

func (g *gate) invariants(k Kind) *checks.Check {
	const title = "the step keeps the newest data in one cluster"
	return guard(invariantsID, title, func(p *checks.Pass) {
		if survey, gap := checks.One(p, recovery.Surveyed); gap != nil {
			p.Unknown(etcd.Cluster, gap)
		} else if v := survey.Check(change(g.plan.Recipe, g.plan.Options, k)); v != nil {
			p.Warn(etcd.Cluster, "must not be changed: %s", v.Reason)
		} else {
			p.OK(etcd.Cluster, title)
		}
	}, recovery.Surveyed)
}

// change describes a step of a membership recipe, or without a kind the recipe as a whole.
func change(recipe edit.RecipeID, o Options, k Kind) recovery.Change {
	replaces := recipe == edit.ReplaceMember
	return recovery.Change{
		Replace: replaces, Rebuilds: replaces && k != "" && k != PromoteLearner,
		Rejoin: replaces && len(o.Members) > 0, Discard: o.DiscardLocalWrites,
	}
}

// checkInvariants is the guard at planning, where a refusal can say what to do instead.
func (r *Recipe) checkInvariants(s *collectors.Snapshot, o Options, k Kind) error {
	survey, gap := recovery.Surveyed.One(s)
	if !r.ChangesMembership() || gap != nil {
		return nil
	}
	if v := survey.Check(change(r.ID, o, k)); v != nil {
		return &Refusal{v, recovery.Hint(v.Options...)}
	}
	return nil
}

func (p *planner) survey() recovery.Survey {
	survey, _ := recovery.Surveyed.One(p.snap) // without it, the guard refuses
	return survey
}
