package logs

import (
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// keptRunning reports whether a process runs that this cause would have stopped. An OOM kill
// or a lost lease can come back, and damage to the data can show again.
func (r reading) keptRunning() bool {
	l, h := r.log, r.hit
	kind, _ := r.Condition()
	switch {
	case kind == condition.OOMKilled || h.Last.IsZero() || r.Entry.Has(interpret.Split):
		return false
	case r.startedAtLast():
		return true
	case r.Entry.Kind != interpret.Cause:
		return r.ofFailedStart()
	case h.Fatal:
		return h.Uptime >= logs.StartupGrace || !l.Exited && !r.hasJustStarted() && r.silence() > max(logs.StartupGrace, 2*h.Pause)
	}
	return kind == condition.MembershipMismatch && !l.Exited && l.Start.After(h.Last) && l.EndOf(h).Sub(l.Start) > logs.StartupGrace
}

// hasJustStarted reports whether the log ends right after the next start. The silence since the hit was then the back-off.
func (r reading) hasJustStarted() bool {
	l := r.log
	return l.Start.After(r.hit.Last) && l.EndOf(r.hit).Sub(l.Start) < shortBackoff
}

// startedAtLast reports whether a hit is the exit of a failed start, and the present run has outlasted all that failed.
func (r reading) startedAtLast() bool {
	run := r.hit.Rerun
	if run == nil || r.Entry.Has(interpret.Critical) {
		return false
	}
	ran := run.Ran
	if l := r.log; ran >= max(shortBackoff, 2*run.Failed) { // it has got further than those, and would have logged an exit
		ran += max(l.Tail, l.End().Sub(l.Last))
	}
	return timeline.StartSucceeded(ran, run.Failed)
}

// ofFailedStart reports whether a hit stopped with an exit that a later start has overcome, as systemd's report of that exit does.
func (r reading) ofFailedStart() bool {
	h := r.hit
	return !h.Grave() && slices.ContainsFunc(r.log.Hits, func(exit logs.Hit) bool {
		sameWriter := exit.Host == h.Host && exit.Container == h.Container && (h.Emitter == exit.Emitter || h.Emitter == "")
		if exit.Rerun == nil || !sameWriter || exit.Last.Sub(h.Last).Abs() > interpret.ExitWindow {
			return false
		}
		x, ok := exit.Result()
		return ok && reading{x, r.log, exit}.startedAtLast()
	})
}

// ofOrderlyRestart reports whether a hit belongs to a requested stop that a start has followed.
func (r reading) ofOrderlyRestart() bool {
	l, h := r.log, r.hit
	startedAgain := l.Start.After(h.Last) || l.Latest != "" || h.Rerun != nil
	return h.OnStop && startedAgain && r.endsWithStop()
}

// ofOrderlyStop reports whether a hit is only what a process logged while it stopped on request.
func (r reading) ofOrderlyStop() bool { return r.hit.Stopping && r.endsWithStop() }

// endsWithStop is false for damage and alarms, which outlast their process, and in a live run, which sees the process itself.
func (r reading) endsWithStop() bool {
	lasts := r.Entry.Has(interpret.Critical) || r.Entry.Has(interpret.Split) || r.latched()
	return !lasts && r.log.Node == ""
}
