package link

import (
	"cmp"

	"github.com/ktriage/ktriage/internal/drift"
)

// These tests are about when the change was made.

// precedesOnset holds if the change was made within a window before the problem began.
func precedesOnset(w drift.Window) test {
	return func(x pair) bool { return w.Precedes(x.drift.At, x.problem.Course().First) }
}

// precedesFirstSymptom is precedesOnset for a traced object, whose trace dates the symptom.
func precedesFirstSymptom(w drift.Window) test {
	return func(x pair) bool { return w.Precedes(x.drift.At, cmp.Or(x.drift.Origin.FirstSymptom, x.now)) }
}

// precedesLoggedError holds if the root is a log message that began within a window after the change, and goes on.
func precedesLoggedError(w drift.Window) test {
	return func(x pair) bool {
		o := x.problem.Root.Observation
		return o.Logged && !o.Over() && w.Precedes(x.drift.At, o.During.From)
	}
}

// isWithin holds if the change was made within a window before the run.
func isWithin(w drift.Window) test {
	return func(x pair) bool { return w.Includes(x.drift.At, x.now) }
}

// isNewAndFailureUndated holds if the change was made just before the run, and nothing says when the problem began.
func isNewAndFailureUndated(x pair) bool {
	onset := x.problem.Course().First
	isUndated := onset.IsZero() || !onset.Before(x.now)
	return isUndated && drift.JustBefore.Includes(x.drift.At, x.now)
}
