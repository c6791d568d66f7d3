package report

import (
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/entity"
	"github.com/ktriage/ktriage/internal/model/identity"
)

// An Identity is the cause of a problem and the thing that owns it.
type Identity = identity.Identity

// identify returns the identities of the present problems and of those that have ended, in the order of the diagnosis.
func identify(d diagnose.Diagnosis, entities *entity.List) (present, ended []Identity) {
	var all []identity.Problem
	for _, p := range d.Problems {
		all = append(all, identifiable(p, false))
	}
	for _, p := range d.Ended {
		all = append(all, identifiable(p, true))
	}
	ids := identity.Assign(all, entities)
	return ids[:len(d.Problems)], ids[len(d.Problems):]
}

func identifiable(p diagnose.Problem, hasEnded bool) identity.Problem {
	out := identity.Problem{Root: p.Root, Siblings: p.Siblings, Ended: hasEnded}
	for _, s := range p.Symptoms {
		if s.Of == 0 {
			out.Effects = append(out.Effects, s.Finding)
		}
	}
	return out
}

func (p *Problem) setIdentity(id Identity) {
	p.ID = id.ID()
	p.Identity = id
}
