package logs

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// The pauses to expect of a message that has not shown a rhythm of its own. Silence ends it after three of them.
const (
	// Clients retry within this time for the first minutes.
	retryPause = 40 * time.Second
	// The back-off of a reflector ends here (client-go, tools/cache/reflector.go). Leases are retried more often.
	backoffPause = 30 * time.Second
	// An Event that keeps occurring is updated every five minutes (client-go's spam filter).
	eventPause = 2 * time.Minute
	// Other errors return when the next request meets the fault.
	requestPause = logs.EpisodeGap / 3
	// Damage and alarms are logged when they are found, and a split only while the stray member runs.
	criticalPause = 20 * time.Minute
)

// An error has a rhythm if it has this many lines over this long. One restart
// of a dependency fails many requests, but all at once.
const (
	steadyLines = 3
	// A file has no present state to confirm an end, so it takes more lines to trust their rhythm.
	manyLines = 10
	steadyFor = 3 * time.Second
	// recent covers the default window and the time to fetch a log.
	recent = 15 * time.Second
	// A steady stream has stopped, at least for now, when it has missed this many lines.
	missedLines = 20
	// stallOver is the silence after which a delay is not happening.
	stallOver = 3 * logs.DelayPause
)

// history collects what a log says about when a hit's episodes were, and about their end.
func (r reading) history(episodes []logs.Span) timeline.History {
	l, h := r.log, r.hit
	x := timeline.History{Until: l.EndOf(h), Rhythm: r.rhythm(), Relapses: h.Relapses, Repair: h.Repair}
	for _, s := range episodes {
		if !s.Last.IsZero() {
			x.Episodes = append(x.Episodes, timeline.Episode{First: s.First, Last: s.Last})
		}
	}
	if stalls := r.stalls(x.Episodes); len(stalls) >= timeline.Recurrent {
		x.Episodes, x.Hold, x.Paused = stalls, timeline.StallHold, r.silence() > stallOver
	} else if len(stalls) > 0 && l.Node != "" && r.Entry.Kind == interpret.Cause { // read live: it would have been logged since
		x.Episodes, x.Paused = stalls, r.silence() > max(stallOver, 2*h.Pause)
	} else if r.slightDelays() {
		x = r.slightHistory(x)
	}
	x = r.prolong(x)
	switch {
	case l.Period && !h.AtStart && x.Hold > 0:
		x.Hold, x.Repair = r.silence(), "" // it is within the chosen period
	case l.Period && !h.AtStart:
		x.Holds, x.Repair = "it is within the chosen period", ""
	case x.Repair != "":
	case h.Holds:
		x.Holds = "the object's status shows it"
	case r.ofOrderlyRestart():
		x.Repair, x.Relapses = "the process logged it while it stopped on request, and has started again", 0
	case r.ofOrderlyStop():
		x.Repair, x.Relapses = "the process logged it while it stopped on request, and the log shows no later start", 0
	case h.Cleared:
		x.Repair = "a later line shows recovery"
	case h.Fatal && l.Ready && l.Role != cluster.RoleEtcd: // while etcd is down, the status of its pods is stale
		x.Repair = "the pod that logged the error is now Ready"
	case r.keptRunning():
		x.Repair = "the process has since restarted and kept running"
	case h.Fatal:
		x.Standing = (l.Exited || r.hasJustStarted()) && h.Uptime < logs.StartupGrace
	case r.latched():
		x.Standing = !l.Start.After(h.Last)
	case h.Last.IsZero() && h.Outlasted > 0 && h.Outlasted+l.End().Sub(l.Last) > 3*x.Rhythm:
		x.Repair = "it does not come back in later lines"
	}
	if x.Standing && len(x.Episodes) > 1 { // it is not between two episodes
		x.Holds = "nothing shows a recovery"
	}
	return x
}

// stalls divides the episodes of a delay at its short pauses. An error may pause because
// its client backs off, but a delay that is not logged did not happen.
func (r reading) stalls(episodes []timeline.Episode) []timeline.Episode {
	h := r.hit
	if h.Worst < logs.Delay || h.Mild() || h.Holds || r.latched() {
		return nil
	}
	var all []timeline.Episode
	for _, b := range h.Bursts {
		within := func(e timeline.Episode) bool { return !b.Last.Before(e.First) && !b.Last.After(e.Last) }
		if b.Count >= r.Entry.Few && slices.ContainsFunc(episodes, within) {
			all = append(all, timeline.Episode{First: b.First, Last: b.Last})
		}
	}
	if len(all) == 0 || h.Last.Sub(all[len(all)-1].Last) > logs.ErrorPause {
		return nil
	}
	return timeline.Group(all)
}

// rhythm is the longest pause to expect between a hit's lines while its condition lasts.
func (r reading) rhythm() time.Duration {
	h, e := r.hit, r.Entry
	var own time.Duration
	if s := r.last(); h.Pause > 0 {
		own = h.Pause
	} else if len(h.Episodes) == 0 && s.Count > 1 || s.Last.Sub(s.First) >= steadyFor {
		own = 2 * s.Last.Sub(s.First) / time.Duration(s.Count) // older captures have no pause
	}
	switch {
	case (h.Grave() || r.latched()) && !h.Fatal:
		return max(own, criticalPause)
	case r.isEvent():
		return max(own, eventPause)
	case h.Fatal:
		// A crash loop shows in a short run. After a long one, a start that succeeds is the end.
		if run := h.Last.Sub(r.started()); run < logs.EpisodeGap {
			return max(own, min(run, retryPause))
		}
		return own
	case r.stoppedInstaller(): // nothing retries any more
	case h.Worst > 0: // a delay is logged only when it crosses a threshold
	case r.repeats() && (r.log.Node != "" || r.last().Count >= manyLines) && (own <= backoffPause || !e.Has(interpret.Retried)):
		return own
	case e.Has(interpret.Retried): // a back-off is no longer than the failure has lasted
		return min(max(r.last().Last.Sub(r.last().First), shortBackoff), backoffPause)
	case e.Has(interpret.Startup) || e.Has(interpret.Transient):
		return max(own, retryPause)
	}
	return max(own, requestPause)
}

// stoppedInstaller reports whether an installer logged a hit until it gave up.
func (r reading) stoppedInstaller() bool {
	return r.ofInstaller() && r.Entry.Condition != condition.BootstrapFailing && slices.ContainsFunc(r.log.Hits, func(exit logs.Hit) bool {
		e, after := interpret.Lookup(exit.Entry), exit.Last.Sub(r.hit.Last)
		return e != nil && e.Check == r.Entry.Check && e.Condition == condition.BootstrapFailing && after >= 0 && after <= interpret.ExitWindow
	})
}

func (r reading) ofInstaller() bool { return r.Entry.Check.Condition == condition.BootstrapFailing }

// latched reports whether the condition holds until an operator acts, whether or not it is logged again.
func (r reading) latched() bool {
	kind, _ := r.Condition()
	return kind == condition.NoSpaceAlarm || kind == condition.DataCorrupt && r.Entry.Has(interpret.Critical) && r.log.Role == cluster.RoleEtcd
}

// started returns the start of the run that a hit is from, or else that of its log.
func (r reading) started() time.Time {
	if l := r.log; !l.Start.IsZero() && l.Start.Before(r.hit.Last) {
		return l.Start
	}
	return r.log.StartOf(r.hit)
}

// repeats reports whether the last episode has a rhythm.
func (r reading) repeats() bool {
	s := r.last()
	return s.Count >= steadyLines && s.Last.Sub(s.First) >= steadyFor
}

// streams reports whether a log that was read live has repeated the error at some pace.
func (r reading) streams() bool {
	return r.log.Node != "" && !r.hit.Fatal && !r.Entry.Has(interpret.Critical) && r.repeats()
}

// steady reports whether that goes on up to now.
func (r reading) steady() bool {
	s := r.last()
	return r.streams() && !r.log.Previous && !r.hit.Cleared &&
		r.silence() <= min(recent, missedLines*s.Last.Sub(s.First)/time.Duration(s.Count))
}

// lapsed reports whether it has stopped, though perhaps too lately to have ended.
func (r reading) lapsed() bool { return r.streams() && !r.steady() }

func (r reading) silence() time.Duration { return r.log.EndOf(r.hit).Sub(r.hit.Last) }

func (r reading) isEvent() bool { return interpret.Emitter(r.hit.Emitter) == interpret.Events }

// episodes returns a hit's runs of lines. Without times, or in a chosen period, all lines are one.
func (r reading) episodes() []logs.Span {
	if h := r.hit; len(h.Episodes) == 0 || r.log.Period || h.Holds {
		return []logs.Span{{First: h.First, Last: h.Last, Count: h.Count}}
	}
	return r.hit.Episodes
}

func (r reading) last() logs.Span {
	all := r.episodes()
	return all[len(all)-1]
}
