package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// An Identity is the cause of a problem and the thing that owns it.
type Identity = identity.Identity

// identities are those of one problem.
type identities struct {
	whole          Identity
	parts, effects []Identity
}

// identify returns the identities of the present problems and of those that have ended, in the order of the diagnosis.
func identify(d diagnose.Diagnosis, entities *entity.List) (present, ended []identities) {
	problems := slices.Concat(d.Problems, d.Ended)
	var all []identity.Problem
	for i, p := range problems {
		all = append(all, identifiable(p, i >= len(d.Problems)))
	}
	var ids []identities
	for i, whole := range identity.Assign(all, entities) {
		symptoms := identity.FormerOf(append([]checks.Finding{problems[i].Root}, problems[i].Siblings...))
		for _, s := range problems[i].Symptoms {
			if s.Status != checks.Unknown {
				symptoms = append(symptoms, s.Finding)
			}
		}
		ids = append(ids, identities{whole, all[i].Parts(entities), identity.PartsOf(symptoms, entities)})
	}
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

func (p *Problem) setIdentity(ids identities) {
	p.ID, p.Identity, p.Effects = ids.whole.ID(), ids.whole, ids.effects
	if !slices.Equal(ids.parts, []Identity{ids.whole}) {
		p.Parts = ids.parts
	}
}

// HasID reports whether an ID is that of the problem, or of one of its parts.
func (p Problem) HasID(id string) bool {
	return id != "" && (p.ID == id || slices.ContainsFunc(p.Parts, func(part Identity) bool { return part.ID() == id }))
}
