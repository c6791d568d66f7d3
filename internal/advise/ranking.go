package advise

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// A ranking holds the steps that were proposed for one problem, the best first, and those that were rejected.
type ranking struct {
	steps    []advice.Step
	rejected []advice.Rejection
}

// byBasis orders grounds from the strongest. It is the one order of proposals and steps. Equals keep their order.
func byBasis(a, b advice.Grounds) int { return cmp.Compare(b.Basis, a.Basis) }

// newRanking ranks steps that have their grounds already. The further parts of a repair stay with its first part.
func newRanking(steps []advice.Step, rejected []advice.Rejection) *ranking {
	r := &ranking{steps: slices.Clone(steps), rejected: rejected}
	for i := 1; i < len(r.steps); i++ {
		if r.steps[i].Then {
			r.steps[i].Grounds = r.steps[i-1].Grounds
		}
	}
	r.sort()
	return r
}

func (r *ranking) sort() {
	slices.SortStableFunc(r.steps, func(a, b advice.Step) int { return byBasis(a.Grounds, b.Grounds) })
}

// propose adds steps at the rank of their grounds.
func (r *ranking) propose(g advice.Grounds, steps ...advice.Step) {
	for _, s := range steps {
		s.Grounds = g
		r.steps = append(r.steps, s)
	}
	r.sort()
}

// promote proposes the parts of a repair in place of any repair that begins with the same command.
// It takes over the further parts of that repair, unless it has its own edit of their object.
func (r *ranking) promote(g advice.Grounds, parts ...advice.Step) {
	var others []advice.Step
	isReplaced := false
	for _, s := range r.steps {
		if !s.Then {
			isReplaced = s.Line.Text == parts[0].Line.Text
		}
		switch {
		case !isReplaced:
			others = append(others, s)
		case s.Then && !slices.ContainsFunc(parts, s.EditsSameObject):
			parts = append(slices.Clip(parts), s)
		}
	}
	r.steps = others
	r.propose(g, parts...)
}

// decline records a step that is rejected as soon as it is proposed.
func (r *ranking) decline(g advice.Grounds, step advice.Step, reason string) {
	step.Grounds = g
	r.rejected = append(r.rejected, advice.Rejection{Step: step, Reason: reason})
}

// reject removes the steps that match, and reports whether there were any. It tests the steps in their order.
func (r *ranking) reject(reason string, matches func(advice.Step) bool) bool {
	var kept []advice.Step
	for _, s := range r.steps {
		if matches(s) {
			r.decline(s.Grounds, s, reason)
		} else {
			kept = append(kept, s)
		}
	}
	hasRejected := len(kept) < len(r.steps)
	r.steps = kept
	return hasRejected
}

// bestRepair returns the repair that ranks first.
func (r *ranking) bestRepair() (advice.Step, bool) {
	if i := slices.IndexFunc(r.steps, isRepair); i >= 0 {
		return r.steps[i], true
	}
	return advice.Step{}, false
}

// hasCommand reports whether the best repair can be pasted.
func (r *ranking) hasCommand() bool { return advice.StartsWithCommand(r.steps) }
