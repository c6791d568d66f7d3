package advise

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// A ranking holds repairs, the best first.
type ranking []Repair

// rank orders repairs by their basis, with the secondary ones last. Repairs with the same basis are from the same rule,
// and keep its order. The result therefore does not depend on the order of the rules.
func rank(proposed []Repair) ranking {
	byBasis := ranking(slices.SortedStableFunc(slices.Values(proposed), func(a, b Repair) int {
		return cmp.Compare(b.Grounds.Basis, a.Grounds.Basis)
	}))
	var primary, secondary ranking
	for _, r := range byBasis {
		if r.Grounds.IsSecondary = r.Grounds.IsSecondary || byBasis.givesWay(r.Grounds); r.Grounds.IsSecondary {
			secondary = append(secondary, r)
		} else {
			primary = append(primary, r)
		}
	}
	return append(primary, secondary...)
}

// givesWay reports whether the revert of a rule has to come after weaker repairs. If the workload can comply, the rule may stay.
func (ranked ranking) givesWay(g advice.Grounds) bool {
	return g.Basis == advice.TracedObject && wakesController(ranked.withoutObjectReverts().best())
}

// merged makes one repair of those that begin with the same command. It has the rank of the best of them.
// It takes over the further steps of the others, unless it has its own edit of their object.
func (ranked ranking) merged() (merged ranking) {
	for _, r := range ranked {
		i := slices.IndexFunc(merged, func(better Repair) bool { return r.IsChange() && r.First().Repeats(better.First()) })
		if i < 0 {
			merged = append(merged, r)
			continue
		}
		for _, s := range r.Steps[1:] {
			if !merged[i].Has(s.EditsSameObject) && !merged[i].Has(s.Repeats) {
				merged[i] = merged[i].With(s)
			}
		}
	}
	return merged
}

// where returns the repairs whose grounds match.
func (ranked ranking) where(matches func(advice.Grounds) bool) ranking {
	return slices.DeleteFunc(slices.Clone(ranked), func(r Repair) bool { return !matches(r.Grounds) })
}

// of returns the repairs that have one of some bases.
func (ranked ranking) of(bases ...advice.Basis) ranking {
	return ranked.where(func(g advice.Grounds) bool { return slices.Contains(bases, g.Basis) })
}

// weakerThan returns the repairs with a weaker basis. It leaves out the two last resorts, which give way to any other command.
func (ranked ranking) weakerThan(basis advice.Basis) ranking {
	return ranked.where(func(g advice.Grounds) bool {
		return g.Basis < basis && g.Basis != advice.UsualValue && g.Basis != advice.Relief
	})
}

// withoutObjectReverts returns the repairs that the revert of an API object competes with.
func (ranked ranking) withoutObjectReverts() ranking { return ranked.weakerThan(advice.TightenedRule) }

// has reports whether a step of any repair matches.
func (ranked ranking) has(matches func(advice.Step) bool) bool {
	return slices.ContainsFunc(ranked, func(r Repair) bool { return r.Has(matches) })
}

// leader returns the first repair that changes something. It is empty if there is none.
func (ranked ranking) leader() Repair {
	if i := slices.IndexFunc(ranked, Repair.IsChange); i >= 0 {
		return ranked[i]
	}
	return Repair{}
}

// best returns the first step of the leader.
func (ranked ranking) best() advice.Step { return ranked.leader().First() }

// hasCommand reports whether the leader can be pasted.
func (ranked ranking) hasCommand() bool { return ranked.best().CanBePasted() }
