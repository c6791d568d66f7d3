package logs

import (
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// moment is shorter than the scheduler's longest back-off of 10 seconds. Many objects can fail once within it.
const moment = 5 * time.Second

// duringBoot reports whether an error that is usually retried with success appears only briefly, soon after the boot.
// An error that points at its cause does not go away by itself.
func (r reading) duringBoot() bool {
	first, last := r.hit.SinceBoot[0], r.hit.SinceBoot[1]
	retried := r.Entry.Has(interpret.Transient) || r.Entry.Has(interpret.Startup)
	early := first > 0 && last < logs.StartupGrace && last-first < startupWait
	return retried && early && r.Precision() < condition.Suggests
}

// isRace reports whether the next attempt usually does not meet an error, which may stand alone or explain another message.
func (r reading) isRace() bool {
	return (r.Error.Has(interpret.Race) || r.Entry.Has(interpret.Race)) && !r.Entry.Has(interpret.Retried)
}

// momentaryRace reports whether all lines of an error that a retry usually clears lie within a moment, however many they are.
func (r reading) momentaryRace() bool {
	h := r.hit
	isDatedLog := !h.Last.IsZero() && h.Object == ""
	return r.isRace() && isDatedLog && h.Last.Sub(h.First) < moment
}
