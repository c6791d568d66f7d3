package logs

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// The thresholds are heuristics, tested against the full logs of healthy clusters.
const (
	// Clients back off for up to a minute, and the kubelet for up to five.
	backoff     = time.Minute
	longBackoff = 5*time.Minute + 30*time.Second
	// So many lines in one episode, at this pace, make slight delays a problem.
	frequent      = 100
	frequentPause = 10 * time.Second
	// Components that start together wait for each other for less than this.
	startupWait = 45 * time.Second
	// Back-off doubles from about a second, so a short burst needs only a short silence.
	shortBackoff = 10 * time.Second
)

// A reading is a hit in its log, interpreted.
type reading struct {
	interpret.Result
	log *logs.Log
	hit logs.Hit
}

// An assessment is a reading with its verdict.
type assessment struct {
	reading
	status   checks.Status // while it lasted
	why      string        // it is only advice
	episodes []logs.Span   // those that were a problem
	history  assess.History
	ended    bool // by its history, which is too costly to ask in each comparison
}

// readings assesses the hits of a log that belong to a check, or to any if check is empty.
func readings(l *logs.Log, check string) (out []assessment) {
	for _, h := range l.Hits {
		if check != "" && h.ID != check {
			continue
		}
		if r, ok := h.Result(); ok {
			out = append(out, reading{r, l.Narrow(h), h}.weigh())
		}
	}
	return out
}

// current reports whether the hit is a problem that has not ended.
func (a assessment) current() bool {
	return a.status.Bad() && !a.ended
}

// suspect reports whether a hit can explain a present symptom, even if it is too
// slight, or too close to a start, to be a problem by itself.
func (a assessment) suspect() bool {
	// The garbage collector keeps watching a deleted CRD for days, and nothing waits for that.
	optional := a.Entities["optional"] != ""
	return a.steady() && !optional && a.hit.Follows == "" && a.Entry.Trouble() && a.history.Repair == ""
}

// byImportance orders the hits of one process: what it keeps logging, what else holds now, what
// has ended, then advice. What it logs now comes before what it logged before a restart.
func byImportance(a, b assessment) int {
	tier := func(x assessment) int {
		return slices.Index([]bool{
			x.current() && !x.lapsed(),
			x.suspect() && x.Precision() >= condition.GivesReason, x.current(), x.suspect(), x.status.Bad(), true,
		}, true)
	}
	mild := func(x assessment) int { return slices.Index([]bool{false, true}, x.hit.Mild()) }
	age := func(x assessment) int { return slices.Index([]bool{false, true}, x.log.Previous) }
	return cmp.Or(tier(a)-tier(b), b.Rank()-a.Rank(), cmp.Compare(b.status, a.status), age(a)-age(b), mild(a)-mild(b), b.hit.Count-a.hit.Count)
}

// weigh decides which episodes of a hit were a problem, and how bad.
func (r reading) weigh() assessment {
	a := assessment{reading: r, status: checks.Info}
	if !r.Entry.Trouble() {
		return a
	}
	if r.hit.Follows != "" && r.Entry.Kind != interpret.Symptom {
		a.why = "reported by " + r.hit.Follows
		return a
	}
	if r.withoutEffect() {
		a.why = "the pod that logged it is Ready"
		return a
	}
	for _, s := range r.episodes() {
		if a.why = cmp.Or(r.startupNoise(s), r.tooSlight(s)); a.why == "" {
			a.episodes = append(a.episodes, s)
		}
	}
	if a.why != "" && r.steady() || len(a.episodes) == 0 {
		a.episodes = nil
		return a
	}
	if by := r.explainedBy(); by != "" {
		a.why, a.episodes = "reported by "+by, nil
		return a
	}
	a.status, a.why, a.history = checks.Warning, "", r.history(a.episodes)
	a.ended = a.history.Course().Phase == condition.PhaseEnded
	down := r.Fatal && !r.log.Previous && (a.history.Standing || r.hit.Holds || r.last().Count > 1) // it has not restarted, or is in a crash loop
	down = down && (r.log.Role != "" || !r.log.Container.Known())                                   // an add-on or an application is no control plane
	if r.Entry.Has(interpret.Critical) || down && (r.Entry.Kind != interpret.Symptom || r.Entry.Has(interpret.Broad)) {
		a.status = checks.Critical
	}
	return a
}

// withoutEffect reports whether the objects of the input show the writer of a message to be unharmed. That settles
// any message of an application, and one of an add-on that points neither at a cause nor at a node. The control
// plane also logs the trouble of others.
func (r reading) withoutEffect() bool {
	l := r.log
	return l.Ready && !r.Entry.Has(interpret.AddOn) && (!l.Container.System() || l.Role == "" && r.Precision() < condition.Suggests && r.Entities["node"] == "")
}

// explainedBy returns the check that reports a bare connection error together with
// the operation that it broke, from other lines about the same address.
func (r reading) explainedBy() string {
	peer := r.hit.Entities["peer"]
	if r.Entry.Kind != interpret.Error || r.Operation != nil || r.Fatal || peer == "" {
		return ""
	}
	for _, other := range r.log.Hits {
		if other.Error != r.Entry.ID || other.Entities["peer"] != peer {
			continue
		}
		if x, ok := other.Result(); ok && x.Entry.Kind != interpret.Error && (reading{x, r.log, other}).weigh().current() {
			return other.ID
		}
	}
	return ""
}

// startupNoise says why an episode is part of a normal start, or returns "".
func (r reading) startupNoise(s logs.Span) string {
	l, h := r.log, r.hit
	expected := r.Entry.Has(interpret.Startup) || r.Entry.Kind == interpret.Symptom
	switch {
	case h.Grave():
		return ""
	case s.Last.IsZero(): // a collected log has all retries, so their number stands for the age
		retrying := assess.Grace{Count: s.Count, Retries: manyLines - 1, Futile: l.Exited || h.Holds}.Waiting()
		if (r.Entry.Has(interpret.Startup) || r.fromKernel()) && !l.Excerpt && retrying {
			return "a few undated lines, which may be from its start"
		}
		if r.fromKernel() && !l.Excerpt && h.Followed > max(manyLines, s.Count) {
			return "undated, and followed by " + checks.Count(h.Followed, "other line")
		}
		return ""
	}
	if r.isEvent() {
		young := assess.Grace{Age: l.At.Sub(s.First), Wait: backoff / 2, Count: s.Count, Retries: steadyLines - 1}
		if r.Entry.Has(interpret.Startup) && h.Aged && young.Waiting() {
			return "expected while a pod or node starts"
		}
		return ""
	}
	last := s.Last.Equal(h.Last)
	atStart := last && h.AtStart || !last && l.Started && s.Last.Sub(l.First) < logs.StartupGrace
	early := atStart || !l.Excerpt && s.Last.Sub(l.First) < logs.StartupGrace // a collected log usually begins with its process
	lasted, silence := s.Last.Sub(s.First), l.EndOf(h).Sub(s.Last)
	settled := silence > min(backoff, shortBackoff+lasted)
	waiting := assess.Grace{Age: lasted, Wait: startupWait, Futile: l.Exited}.Waiting()
	switch {
	case expected && atStart && (waiting || settled):
		return "expected while the process starts"
	case early && silence > backoff && !l.Period && (r.Entry.Kind != interpret.Cause || atStart && !r.latched()):
		return "only at the start, and not in the last " + checks.Span(silence) + " of the log"
	}
	return ""
}

// tooSlight says why an episode is too small to be a problem, or returns "".
func (r reading) tooSlight(s logs.Span) string {
	e, l, h := r.Entry, r.log, r.hit
	stopsInstaller := r.Operation != nil && r.Operation.Condition == condition.BootstrapFailing && !r.Operation.Has(interpret.Transient)
	if r.Fatal || stopsInstaller || e.Has(interpret.Critical) || h.Holds && !e.Has(interpret.Frequent) {
		return ""
	}
	if e.Kind == interpret.Error && r.Operation == nil && h.Emitter == "" && h.Outlasted > 0 && s.Count < manyLines {
		return "the output of a command after which the log goes on"
	}
	lasted, silence := s.Last.Sub(s.First), l.EndOf(h).Sub(s.Last)
	// If the source neither shows how an error began nor goes on without it, its count and age are not known.
	patience := 3 * min(r.rhythm(), requestPause)
	if r.vague() {
		patience = min(patience, backoff)
	}
	open := l.Excerpt && (s.Last.IsZero() || (s.Last.Sub(l.StartOf(h)) <= longBackoff || l.Exited) && silence <= patience)
	if s.Last.IsZero() && e.Few > 1 && l.Container.Known() && !l.Exited && !h.Holds && s.Count < manyLines*e.Few {
		return "too few for the whole run of a container, and undated"
	}
	mild := h.Mild() && !(r.streams() && h.Worst >= e.Slow/2) // a live run's measurements can refute it
	few := assess.Grace{Count: s.Count, Retries: e.Few - 1}
	if open && !mild && !e.Has(interpret.Frequent) && !(l.Ready && r.vague()) {
		return ""
	}
	switch {
	case few.Waiting(), mild && (s.Count < frequent || lasted > time.Duration(s.Count)*frequentPause) && (!open || l.Started || l.Ready):
		return "too few to be a problem"
	case e.Has(interpret.Transient) && (l.Ready && r.vague() || !open && !r.persists(s)):
		return "common in the logs of healthy clusters"
	case e.Few > 1 && !s.Last.IsZero() && lasted < time.Second && silence > backoff && !r.isEvent():
		// One election fails everything that waits for it at once.
		return "a single burst, not repeated in the last " + checks.Span(silence) + " of the log"
	}
	return ""
}

func (r reading) fromKernel() bool { return interpret.Emitter(r.hit.Emitter) == interpret.Kernel }

// vague reports whether a message does not say what failed.
func (r reading) vague() bool {
	return r.Entry.Kind == interpret.Error || r.Entry.Has(interpret.Broad) || r.Entry.Has(interpret.Fallback)
}

// persists reports whether retries of an error that is usually transient keep failing to the end of
// the source. A vague one must repeat at the pace of a client's retries.
func (r reading) persists(s logs.Span) bool {
	pause := longBackoff
	if r.vague() {
		pause = backoff
	}
	l, h := r.log, r.hit
	switch {
	case len(h.Episodes) >= assess.Recurrent && !r.vague() && r.silence() <= backoff:
		return true
	case !s.Last.Equal(h.Last), s.Count < steadyLines, r.silence() > max(backoff/2, 3*r.rhythm()):
		return false
	case r.isEvent():
		return s.Last.Sub(s.First)/time.Duration(s.Count) <= pause
	}
	enough := backoff / 2
	if !l.Started { // it may be the tail of a log that the error fills
		enough = min(enough, l.EndOf(h).Sub(l.StartOf(h))/2)
	}
	return s.Last.Sub(s.First) >= enough && r.rhythm() <= pause
}
