package timeline

import (
	"math"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// UnknownAge is the age of a condition whose start is not known. It is also what
// [time.Time.Sub] returns for a zero start.
const UnknownAge time.Duration = math.MaxInt64

// A Grace decides whether a condition that usually clears by itself is a problem yet.
// The kind and the size of the input play no part.
type Grace struct {
	Age  time.Duration // how long it has held, or UnknownAge
	Wait time.Duration // how long it usually takes to clear; 0 if time does not decide
	// Routine is how long it holds each time in a healthy cluster, if that is longer than [chrono.Noticeable].
	Routine time.Duration
	// Undated is set if Age is only a lower bound, which cannot be waited for either.
	Undated bool

	Count   int // how often it was seen; 0 if unknown
	Retries int // how often it is usually seen before it clears; 0 if the count does not decide

	// Futile is set if waiting cannot help: nothing under way will clear the condition.
	Futile bool
}

// Waiting reports whether the condition is inside its grace period: waiting can
// help, its age or count is known, and neither has reached its limit.
func (g Grace) Waiting() bool {
	timed := g.Wait > 0 && g.Age != UnknownAge
	counted := g.Retries > 0 && g.Count > 0
	over := timed && g.Age >= g.Wait || counted && g.Count > g.Retries
	return !g.Futile && (timed && !g.Undated || counted) && !over
}

// DueSoon marks a condition whose grace period is at most a minute.
const DueSoon c.Flag = "due-soon"

// A TimeLeft is attached to a finding that is [DueSoon]. It is the rest of the grace period.
type TimeLeft time.Duration

// Apply turns a warning or critical verdict into advice while it is inside its grace period. The diagnosis can still use it to
// explain a symptom. Unless the condition has only just begun, the report mentions it as [c.TooYoung].
func (g Grace) Apply(v *checks.Verdict) *checks.Verdict {
	isTimed := g.Wait > 0 && g.Age != UnknownAge && !g.Undated
	if isTimed {
		v.Measure(c.Age, max(0, g.Age).Seconds())
	}
	if !v.Status.Bad() || !g.Waiting() {
		return v
	}
	v.Status = checks.Info
	if isTimed && g.Age >= max(g.Routine, chrono.Noticeable) {
		v.Flag(c.TooYoung)
	}
	if isTimed && g.Wait <= time.Minute {
		v.Flag(DueSoon).Attach(TimeLeft(g.Wait - g.Age))
	}
	return v.Flag(c.InGrace)
}
