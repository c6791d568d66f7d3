package sibling

import (
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// fitOf judges one of an instance's differences.
func fitOf(d Difference, all []Difference, present setup.Values) drift.Fit {
	group := setup.GroupOf(d.Name)
	endsConflict := func(x Difference) bool { return group.Has(x.Name) && !group.Rejects(present.With(x.Name, x.Good)) }
	isLikelier := func(x Difference) bool { return endsConflict(x) && (!endsConflict(d) || x.Changed.After(d.Changed)) }
	switch {
	case !group.Rejects(present):
		return drift.Fits
	case slices.ContainsFunc(all, isLikelier):
		return drift.Bystander
	}
	return drift.Conflicts
}

// values returns the present values of an aspect.
func (i *Instance) values(a drift.Aspect) setup.Values {
	values := setup.Values{}
	for name, s := range i.settings[a] {
		values[name] = s.value
	}
	return values
}
