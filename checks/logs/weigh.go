package logs

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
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

const tooFewLines = "there are too few such lines to indicate a problem"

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
	listed   string        // ends the cause with the resource and size of its LIST requests
	episodes []logs.Span   // those that were a problem
	history  timeline.History
	ended    bool // by its history, which is too costly to ask in each comparison
}

// readings assesses the hits of a log that belong to a check, or to any if check is empty.
func readings(l *logs.Log, check string) (out []assessment) {
	for _, h := range l.Hits {
		if check != "" && h.ID != check {
			continue
		}
		h = whileRetried(h, l.Hits)
		h.Cleared = h.Cleared || slices.ContainsFunc(l.Hits, func(other logs.Hit) bool { return other.Cleared && hasLinesOf(other, h) })
		if r, ok := h.Result(); ok {
			out = append(out, reading{r, l.Narrow(h), h}.weigh())
		}
	}
	return out
}

// hasLinesOf reports whether a hit is built on all the lines of another, so that its recovery ends both.
func hasLinesOf(h, other logs.Hit) bool {
	return h.Sample == other.Sample && h.Count >= other.Count && h.Last.Equal(other.Last) && !h.First.After(other.First)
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
	return a.steady() && !optional && (!a.hit.Large() || a.status.Bad()) && a.hit.Follows == "" && a.Entry.Trouble() && a.history.Repair == ""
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

// weigh decides whether a hit was a problem, and how bad.
func (r reading) weigh() assessment {
	a := r.weighEpisodes()
	if why := a.excuseAll(); why != "" {
		return assessment{reading: r, status: checks.Info, why: why}
	}
	return a
}

// weighEpisodes decides which episodes of a hit were a problem.
func (r reading) weighEpisodes() assessment {
	a := assessment{reading: r, status: checks.Info}
	if !r.Entry.Trouble() {
		return a
	}
	a.why = tooFewLines // if there is no candidate
	for _, s := range r.candidates() {
		if a.why = r.excuse(s); a.why == "" {
			a.episodes = append(a.episodes, s)
		}
	}
	if a.why != "" && r.steady() || len(a.episodes) == 0 {
		a.episodes = nil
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

// excuseAll says why no episode of a hit is a problem, or returns "".
func (a assessment) excuseAll() string {
	if !a.Entry.Trouble() {
		return ""
	}
	switch by := a.reportedBy(); {
	case by != "":
		return "reported by " + by
	case a.withoutEffect():
		return "the pod that logged it is Ready"
	case a.tenantsOwn():
		return "it concerns one application, whose pods keep running"
	case a.bystander():
		return "other requests were slow even when no large LIST ran"
	case a.unawaited():
		return "no controller appears to be held up by this error"
	case a.mostlyAbandoned():
		return "the client had closed the request, which an API server logs as a timeout"
	case !a.status.Bad(): // its episodes have excuses of their own
	case a.hit.Incidental != "":
		return a.hit.Incidental
	case a.hit.Grave():
	case a.duringBoot():
		return "the error appears only in the first moments after the host's boot, and is usually gone at a retry"
	case a.momentaryRace():
		return "the error is seen only for a moment, and a retry usually succeeds"
	}
	return ""
}

// withoutEffect reports whether the objects of the input show the writer of a message to be unharmed. That settles
// any message of an application, and one of an add-on that points neither at a cause nor at a node. The control
// plane also logs the trouble of others.
func (r reading) withoutEffect() bool {
	l := r.log
	return l.Ready && !r.Entry.Has(interpret.AddOn) && (!l.Container.System() || l.Role == "" && r.Precision() < condition.Suggests && r.Entities["node"] == "")
}

// mostlyAbandoned reports whether too few timeouts are left to be a problem, without those that their clients caused.
func (r reading) mostlyAbandoned() bool {
	rest := r.hit.Count - r.hit.Abandoned
	return r.hit.Abandoned > rest && rest < r.Entry.Few
}

// tenantsOwn reports whether a control-plane log that nobody chose names a mistake in an application's autoscaling.
func (r reading) tenantsOwn() bool {
	return !r.log.Excerpt && r.log.Role != "" && r.Entry.Kind == interpret.Cause && r.Entry.Condition == condition.AutoscalingFailing
}

// unawaited reports whether a metadata informer has merely outlived its CRD.
func (r reading) unawaited() bool {
	kind, _ := r.Condition()
	return r.Entities["optional"] != "" && kind == condition.APIRemoved && !slices.ContainsFunc(r.log.Hits, func(h logs.Hit) bool {
		e := interpret.Lookup(h.Entry)
		return h.Fatal || e != nil && e.Condition == condition.DiscoveryFailing && h.Entities["optional"] == ""
	})
}

// reportedBy returns the check that says more about the same error: from the same lines or, for a bare
// connection error, from other lines that name its address and the operation that it broke.
func (r reading) reportedBy() string {
	if r.hit.Follows != "" && r.Entry.Kind != interpret.Symptom {
		return r.hit.Follows
	}
	for _, other := range r.log.Hits {
		if isRetryOf(r.hit, other) {
			return other.ID
		}
		if r.Entry.Yields != "" && other.Entry == r.Entry.Yields && other.Count >= r.hit.Count && r.hit.Last.Sub(other.Last).Abs() < time.Second {
			return other.ID
		}
	}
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

// excuse says why an episode is no problem, or returns "".
func (r reading) excuse(s logs.Span) string {
	stopsInstaller := r.Operation != nil && r.Operation.Condition == condition.BootstrapFailing && !r.Operation.Has(interpret.Transient)
	switch {
	case r.hit.Fatal, r.Entry.Has(interpret.Critical), r.refusesStart():
	case r.starting(s):
		return expectedAtStart
	case r.deniedAtServerStart(s):
		return "an API server that has just started denies requests until it has read the RBAC objects"
	case stopsInstaller, r.hit.Holds && !r.Entry.Has(interpret.Frequent):
	case r.passed(s) && !r.hit.Grave():
		return "the error appears only early in the log"
	case r.isRace() && s.Count < manyLines && !r.persists(s): // else its lines are the retries
		return "a retry usually succeeds, and no object appears to be held up"
	case r.tooFew(s) && !r.fillsInput() && !r.quotedWithOtherSigns():
		return tooFewLines
	case r.Entry.Has(interpret.Transient) && (r.log.Ready && r.vague() || !r.open(s) && !r.persists(s)):
		return "this is common in the logs of healthy clusters"
	}
	return ""
}

// starting reports whether an episode is part of a normal start.
func (r reading) starting(s logs.Span) bool {
	l, startup, lasted := r.log, r.Entry.Has(interpret.Startup), s.Last.Sub(s.First)
	if r.isEvent() {
		young := timeline.Grace{Age: l.At.Sub(s.First), Wait: backoff / 2, Count: s.Count, Retries: steadyLines - 1}
		return startup && r.hit.Aged && !s.Last.IsZero() && young.Waiting()
	}
	waiting := timeline.Grace{Age: lasted, Wait: startupWait, Futile: l.Exited}.Waiting()
	if startup && waiting && r.ofInstaller() && r.hit.Cleared { // it polled until the cluster was up
		return true
	}
	return (startup || r.Entry.Kind == interpret.Symptom) && r.atStart(s) && (waiting || r.silenceAfter(s) > min(backoff, shortBackoff+lasted))
}

// deniedAtServerStart reports whether a few denials came just after connections were refused, and no retry has failed since.
func (r reading) deniedAtServerStart(s logs.Span) bool {
	kind, blames := r.Condition()
	if cmp.Or(blames, kind) != condition.RBACDenied || s.Last.IsZero() || s.Count >= manyLines || r.silenceAfter(s) < startupWait {
		return false
	}
	return slices.ContainsFunc(r.log.Hits, func(h logs.Hit) bool {
		x, ok := h.Result()
		return ok && slices.Contains(x.Outcome(""), condition.Refused) && slices.ContainsFunc(reading{x, r.log, h}.episodes(), func(down logs.Span) bool {
			return s.Last.After(down.First) && s.Last.Sub(down.Last) < startupWait
		})
	})
}

// atStart reports whether an episode ended soon after its process started.
func (r reading) atStart(s logs.Span) bool {
	if s.Last.Equal(r.hit.Last) {
		return r.hit.AtStart && !s.Last.IsZero()
	}
	return r.log.Started && s.Last.Sub(r.log.First) < logs.StartupGrace
}

// passed reports whether an episode lies early in a log that went on without it.
func (r reading) passed(s logs.Span) bool {
	l := r.log
	if s.Last.IsZero() {
		return r.fromKernel() && !l.Excerpt && r.hit.Followed > max(manyLines, s.Count)
	}
	// A collected log usually begins with its process.
	early := r.atStart(s) && !r.latched() || !l.Excerpt && s.Last.Sub(l.First) < logs.StartupGrace && r.Entry.Kind != interpret.Cause
	return early && !l.Period && !r.isEvent() && r.silenceAfter(s) > backoff
}

// tooFew reports whether an episode has fewer lines than it takes to make a problem.
func (r reading) tooFew(s logs.Span) bool {
	e, l, h := r.Entry, r.log, r.hit
	lasted := s.Last.Sub(s.First)
	mild := h.Mild() && !(r.streams() && h.Worst >= e.Slow/2) // a live run's measurements can refute it
	// Undated lines are spread over a whole run, or are the output of a command that a dated log quotes.
	spread := !l.Exited && !h.Holds && (e.Few > 1 && l.Container.Known() && !h.Container.Known() || !l.Excerpt && (e.Has(interpret.Startup) || r.fromKernel()))
	quoted := e.Kind == interpret.Error && r.Operation == nil && h.Emitter == "" && h.Outlasted > 0
	switch {
	case s.Last.IsZero() && (spread || quoted) && s.Count < manyLines*e.Few:
		return true
	case r.open(s) && !mild && !e.Has(interpret.Frequent):
		return false
	case mild && (s.Count < frequent || lasted > time.Duration(s.Count)*frequentPause) && (!r.open(s) || l.Started || l.Ready):
		return true
	case !s.Last.IsZero() && lasted < time.Second && r.silenceAfter(s) > backoff && !r.isEvent():
		return 1+r.otherStalls(s) < e.Few // one election fails everything that waits for it at once
	}
	return s.Count+r.otherStalls(s) < e.Few
}

// fillsInput reports whether a fault that the catalogue recognises makes up most of what the operator chose to show.
// Its count then says how much was pasted, and nothing about the cluster.
func (r reading) fillsInput() bool {
	routine := r.vague() || r.hit.Mild() || r.Entry.Has(interpret.Transient)
	return r.log.InputLines > 0 && 2*r.hit.Count > r.log.InputLines && !routine
}

// open reports whether the count and the age of an episode are unknown: its source neither shows how it began nor goes on without it.
// Events do not show it, as each new ID in their text starts another count.
func (r reading) open(s logs.Span) bool {
	l, patience := r.log, 3*min(r.rhythm(), requestPause)
	if r.vague() {
		patience = min(patience, backoff)
	}
	return l.Excerpt && !(l.Ready && r.vague()) &&
		(s.Last.IsZero() || (s.Last.Sub(l.StartOf(r.hit)) <= longBackoff || l.Exited || r.isEvent() && !r.vague()) && r.silenceAfter(s) <= patience)
}

func (r reading) silenceAfter(s logs.Span) time.Duration { return r.log.EndOf(r.hit).Sub(s.Last) }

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
	case len(h.Episodes) >= timeline.Recurrent && !r.vague() && r.silence() <= backoff:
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
