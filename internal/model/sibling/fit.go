package sibling

import (
	"slices"

	"github.com/ktriage/ktriage/internal/model/setup"
)

// A Fit says how a changed value goes with the others of its [setup.Group].
type Fit int

// The fits.
const (
	Fits      Fit = iota // the program is not known to reject the group's values
	Conflicts            // it rejects them, and this change may be the reason
	Bystander            // it rejects them, because of another change, or of a later one
)

// fitOf judges one of an instance's differences.
func fitOf(d Difference, all []Difference, present setup.Values) Fit {
	group := setup.GroupOf(d.Name)
	endsConflict := func(x Difference) bool { return group.Has(x.Name) && !group.Rejects(present.With(x.Name, x.Good)) }
	isLikelier := func(x Difference) bool { return endsConflict(x) && (!endsConflict(d) || x.Changed.After(d.Changed)) }
	switch {
	case !group.Rejects(present):
		return Fits
	case slices.ContainsFunc(all, isLikelier):
		return Bystander
	}
	return Conflicts
}

// values returns the present values of an aspect.
func (i *Instance) values(a Aspect) setup.Values {
	values := setup.Values{}
	for name, s := range i.settings[a] {
		values[name] = s.value
	}
	return values
}
