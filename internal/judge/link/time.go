package link

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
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

// startByAge returns when the root began according to its measured age, or else the time of the run.
func (x *pair) startByAge() (_ time.Time, isMeasured bool) {
	age, isMeasured := x.failure.Root.Measured(condition.Age)
	return x.now.Add(-time.Duration(age * float64(time.Second))), isMeasured
}

// rootIsOlderThanChange holds if the root's measured age shows that it began before the change was made.
func rootIsOlderThanChange(x *pair) bool {
	start, isMeasured := x.startByAge()
	return isMeasured && x.drift.At.Sub(start) > drift.ClockSkew
}

// precedesRoot holds if the change was made before the root itself began. A root without a start is dated by its age.
func precedesRoot(x *pair) bool {
	byAge, _ := x.startByAge()
	return x.drift.At.Sub(cmp.Or(x.failure.Root.Observation.During.From, byAge)) < drift.ClockSkew
}

// rootStoppedBeforeChange holds if the root is a message on the node of a change, was last logged before that change, and
// its program has run for a while since. The change is then probably its repair.
func rootStoppedBeforeChange(x *pair) bool {
	root := &x.failure.Root
	logged := root.Observation.During
	isDated := root.Observation.Logged && !logged.To.IsZero() && !logged.Approximate && !x.drift.At.IsZero()
	// A change can be dated by the start of its pod, which may be later than an error that is logged only once.
	wouldRecur := root.Has(condition.Fatal) || logged.To.Sub(logged.From) >= recursWithin
	isDown := slices.ContainsFunc(x.failure.Findings, func(f checks.Finding) bool {
		return f.Status.Bad() && f.Observation.Kind == condition.ProcessDown
	})
	isLater := x.drift.At.Sub(logged.To) > time.Second && x.now.Sub(x.drift.At) >= recursWithin
	return isDated && wouldRecur && !isDown && isLater && isOnNodeOfRoot(x)
}

// recursWithin is a little more than the 10 seconds after which systemd starts a failed kubelet again.
const recursWithin = 12 * time.Second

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
