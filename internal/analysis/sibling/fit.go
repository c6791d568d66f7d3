package sibling

import (
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// fitOf judges one of an instance's differences.
func fitOf(d drift.Drift, all drift.List, present setup.Values) drift.Fit {
	group := setup.GroupOf(d.Setting)
	endsConflict := func(x drift.Drift) bool {
		return group.Has(x.Setting) && !group.Rejects(present.With(x.Setting, x.Good.Text))
	}
	isLikelier := func(x drift.Drift) bool { return endsConflict(x) && (!endsConflict(d) || x.At.After(d.At)) }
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
