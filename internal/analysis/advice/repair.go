package advice

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
)

// A Repair is one way to end a problem: a step, and those that complete it.
// A step that only inspects or verifies is ranked in the same lists, as a Repair that is not [Repair.IsChange].
type Repair struct {
	Steps   []Step
	Grounds Grounds
	// IsAlternative says that it is taken instead of the repair before it.
	IsAlternative bool
}

// NewRepair returns the repair that consists of some steps.
func NewRepair(g Grounds, steps ...Step) Repair { return Repair{Steps: steps, Grounds: g} }

// First returns the step that begins the repair, or the zero step if it has none.
func (r Repair) First() Step {
	if r.IsEmpty() {
		return Step{}
	}
	return r.Steps[0]
}

// IsEmpty reports whether it has no step.
func (r Repair) IsEmpty() bool { return len(r.Steps) == 0 }

// IsChange reports whether it repairs something, and does not only inspect or verify.
func (r Repair) IsChange() bool { return r.First().Role == checks.Repair }

// Has reports whether one of its steps matches.
func (r Repair) Has(matches func(Step) bool) bool { return slices.ContainsFunc(r.Steps, matches) }

// With returns the repair with further steps at its end.
func (r Repair) With(steps ...Step) Repair {
	r.Steps = slices.Concat(r.Steps, steps)
	return r
}

// Without returns the repair without the steps that match.
func (r Repair) Without(matches func(Step) bool) Repair {
	r.Steps = slices.DeleteFunc(slices.Clone(r.Steps), matches)
	return r
}

// Before returns the repair up to the first step that matches.
func (r Repair) Before(matches func(Step) bool) Repair {
	if i := slices.IndexFunc(r.Steps, matches); i >= 0 {
		r.Steps = r.Steps[:i:i]
	}
	return r
}

// Revise returns what a function makes of each repair, without those that it leaves empty.
func Revise(repairs []Repair, revise func(Repair) Repair) (revised []Repair) {
	for _, r := range repairs {
		if r = revise(r); !r.IsEmpty() {
			revised = append(revised, r)
		}
	}
	return revised
}

// Flatten lists the steps of some repairs as a report does, with Then and Alternative to say how they belong together.
func Flatten(repairs []Repair) (steps []Step) {
	for _, r := range repairs {
		for i, s := range r.Steps {
			s.Then, s.Alternative = i > 0, i == 0 && r.IsAlternative
			steps = append(steps, s)
		}
	}
	return steps
}

// Group returns the repairs that the steps of a report make up.
func Group(steps []Step) (repairs []Repair) {
	last := -1
	for _, s := range steps {
		if s.Then && last >= 0 {
			repairs[last] = repairs[last].With(s)
			continue
		}
		if s.Role == checks.Repair {
			last = len(repairs)
		}
		repairs = append(repairs, NewRepair(Grounds{}, s))
	}
	return repairs
}
