package logs

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// lastingFor is how long a process must have repeated a cause for that to outweigh an exit that says nothing.
const lastingFor = 30 * time.Second

// exitCause returns the check whose lines best explain the exit that a hit reports, or "". That makes one problem of both.
func (exit reading) exitCause() (check string) {
	if !exit.Entry.Has(interpret.Exited) && !exit.isUnexplainedExit() && !exit.isFailedStart() {
		return ""
	}
	best := 0
	for _, a := range readings(exit.log, "") {
		if a.status.Bad() && a.Rank() > best && a.explains(exit) {
			check, best = a.hit.ID, a.Rank()
		}
	}
	return check
}

// explains reports whether a hit can be why a process has exited.
func (a assessment) explains(exit reading) bool {
	switch {
	case exit.Entry.Has(interpret.Exited): // a supervisor reports it
		isNear := a.hit.Last.IsZero() || exit.hit.Last.IsZero() || exit.hit.Last.Sub(a.hit.Last).Abs() <= interpret.ExitWindow
		return isNear && (a.Fatal || a.Entry.Has(interpret.Critical))
	case a.ended || a.hit.ID == exit.hit.ID || !a.leadsUpTo(exit.hit):
		return false
	case exit.isFailedStart():
		return a.isRefusedWrite()
	}
	kind, blames := a.Condition()
	harm := trait.HarmOf(cmp.Or(blames, kind))
	object, _, _ := objectOf(a.hit)
	isOfWorkload := object != "" || harm == trait.Namespace || harm == trait.Container
	last := a.last()
	return a.Precision() >= condition.Suggests && !isOfWorkload && last.Last.Sub(last.First) >= lastingFor
}

// isUnexplainedExit reports whether a hit is a panic or a fatal line without a known error in it.
func (r reading) isUnexplainedExit() bool {
	return r.hit.Fatal && r.Error == nil && (r.Entry.Has(interpret.Fallback) || r.Entry.Has(interpret.Wrapper))
}

// isFailedStart reports whether a hit is the exit of an API server that did not become ready, and does not say why.
func (r reading) isFailedStart() bool {
	kind, _ := r.Condition()
	return r.hit.Fatal && kind == condition.APINotReady && r.Precision() == condition.Restates
}

// isRefusedWrite reports whether a hit is an error of admission. An API server must write some objects before it is ready.
func (r reading) isRefusedWrite() bool {
	kind, _ := r.Condition()
	return kind == condition.AdmissionDenied || trait.BearingOf(kind, condition.AdmitFails) == trait.Stops
}

// refusesStart reports whether a hit is such an error just before a failed start. It then did not pass by itself.
func (r reading) refusesStart() bool {
	return r.isRefusedWrite() && slices.ContainsFunc(r.log.Hits, func(h logs.Hit) bool {
		if !h.Fatal || !r.leadsUpTo(h) {
			return false
		}
		exit, ok := h.Result()
		return ok && reading{exit, r.log, h}.isFailedStart()
	})
}

// unfilledCache returns the check that says why admission is not ready, or "". Admission waits for its informers, so that is
// a list which keeps failing in the same process.
func (r reading) unfilledCache() string {
	if r.Entities["unready"] == "" {
		return ""
	}
	for _, a := range readings(r.log, "") {
		failsToList := a.Entry.Condition == condition.WatchFailing || (a.Operation != nil && a.Operation.Condition == condition.WatchFailing)
		if failsToList && a.current() && a.Precision() >= condition.GivesReason && a.leadsUpTo(r.hit) {
			return a.hit.ID
		}
	}
	return ""
}

// leadsUpTo reports whether the process of an exit logged a hit until just before it.
func (r reading) leadsUpTo(exit logs.Hit) bool {
	h := r.hit
	isSameWriter := h.Host == exit.Host && h.Container == exit.Container && (h.Emitter == exit.Emitter || h.Emitter == "" || exit.Emitter == "")
	if h.Last.IsZero() || exit.Last.IsZero() {
		return isSameWriter && h.Line < exit.Line && h.Object == ""
	}
	return isSameWriter && !h.First.After(exit.Last) && exit.Last.Sub(h.Last).Abs() <= interpret.ExitWindow
}
