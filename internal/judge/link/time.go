package link

import (
	"cmp"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/drift"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// These tests are about when the change was made.

// precedesOnset holds if the change was made within a window before the problem began.
func precedesOnset(w drift.Window) test {
	return func(x *pair) bool { return w.Precedes(x.drift.At, x.failure.Onset) }
}

// precedesFirstSymptom is precedesOnset for a traced object, whose trace dates the symptom.
func precedesFirstSymptom(w drift.Window) test {
	return func(x *pair) bool { return w.Precedes(x.drift.At, cmp.Or(x.drift.Origin.FirstSymptom, x.now)) }
}

// precedesLoggedError holds if the root is a log message that began within a window after the change, and goes on.
func precedesLoggedError(w drift.Window) test {
	return func(x *pair) bool {
		o := x.failure.Root.Observation
		return o.Logged && !o.Over() && w.Precedes(x.drift.At, o.During.From)
	}
}

// isWithin holds if the change was made within a window before the run.
func isWithin(w drift.Window) test {
	return func(x *pair) bool { return w.Includes(x.drift.At, x.now) }
}

// isNewAndFailureUndated holds if the change was made just before the run, and nothing says when the problem began.
func isNewAndFailureUndated(x *pair) bool {
	onset := x.failure.Onset
	isUndated := onset.IsZero() || !onset.Before(x.now)
	return isUndated && drift.JustBefore.Includes(x.drift.At, x.now)
}

// rootIsOlderThanChange holds if the root's measured age shows that it began before the change was made.
func rootIsOlderThanChange(x *pair) bool {
	age, isMeasured := x.failure.Root.Measured(condition.Age)
	start := x.now.Add(-time.Duration(age * float64(time.Second)))
	return isMeasured && x.drift.At.Sub(start) > drift.ClockSkew
}

// precedesRoot holds if the change was made before the root itself began. A root without a start is dated by its age.
func precedesRoot(x *pair) bool {
	age, _ := x.failure.Root.Measured(condition.Age)
	start := cmp.Or(x.failure.Root.Observation.During.From, x.now.Add(-time.Duration(age*float64(time.Second))))
	return start.Sub(x.drift.At) > -drift.ClockSkew
}

// fitsInTime reports whether the time of a change fits a failure. A crash loop dates only its last round, and an earlier
// symptom can be that of an earlier fault. So a recent change of a value counts whenever the failure began.
func (x *pair) fitsInTime(w drift.Window) bool {
	at := x.drift.At
	onset := x.failure.Onset
	servesUndatedFailure := isServed(x) && onset.IsZero()
	isLongAfter := !onset.IsZero() && at.Sub(onset) > time.Duration(drift.JustBefore)
	isAddedLongAfter := x.drift.Edit == setup.Added && isLongAfter
	mayBeReaction := (isTouched(x) && !servesUndatedFailure) || isAddedLongAfter
	switch {
	case isFault(x), x.drift.Suspect().Needed && isServed(x):
		return true
	case at.IsZero():
		return isInError(x) || x.isUntried(w)
	case w.Precedes(at, onset):
		return true
	case mayBeReaction && !isInError(x):
		return false
	}
	return w.Includes(at, x.now) || x.isUntried(w)
}

// isUntried reports whether no healthy run has had a changed value. If the last one was before the window, more than
// its place must speak against the setting.
func (x *pair) isUntried(w drift.Window) bool {
	healthy := x.drift.Suspect().Healthy
	servesOutage := isServed(x) && x.failure.Status == checks.Critical
	hasMoreThanPlace := isInError(x) || isReachedLimit(x) || servesOutage
	return !healthy.IsZero() && !isTouched(x) && (w.Includes(healthy, x.now) || hasMoreThanPlace)
}
