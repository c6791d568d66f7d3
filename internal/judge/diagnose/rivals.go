package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

// A Rival is a finding outside a problem that could have caused a part of it.
type Rival struct {
	checks.Finding
	For  checks.Finding // the root or a symptom of the problem
	Lost Misfit
}

// addRivals records the causes that lost to those of an observation of the problem, each once.
func (s *solver) addRivals(p *Problem, o *observation, isMember func(root *observation) bool) {
	for _, e := range s.proposed[o.index] {
		root := s.tree.root(e.cause)
		if isMember(root) {
			continue
		}
		if e.misfit == fits && s.tree[o.index] != nil && root.Status.Bad() {
			p.addPossible(*root.Finding)
		}
		isWorthListing := e.cause.active() || e.cause.Kind == c.ConfigChanged || e.cause.isOutweighed()
		hasLost := e.misfit != fits || s.tree[o.index] != nil
		if !o.Status.Bad() || !isWorthListing || !hasLost {
			continue
		}
		rival := Rival{*e.cause.Finding, *o.Finding, e.misfit}
		if rival.Lost == fits {
			rival.Lost = Outranked
		}
		switch i := slices.IndexFunc(p.Rivals, func(r Rival) bool { return r.Check == rival.Check && r.Target.Is(rival.Target) }); {
		case i < 0:
			p.Rivals = append(p.Rivals, rival)
		case rival.Lost.Closeness() > p.Rivals[i].Lost.Closeness():
			p.Rivals[i] = rival
		}
	}
}

func (p *Problem) addPossible(f checks.Finding) {
	listed := func(g checks.Finding) bool { return g.Check == f.Check && g.Target.Is(f.Target) }
	if !slices.ContainsFunc(p.AlsoPossible, listed) {
		p.AlsoPossible = append(p.AlsoPossible, f)
	}
}
