package logs

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/interpret"
)

// The thresholds are heuristics, tested against the full logs of healthy clusters.
const (
	// What stopped this long before the evidence ends is history.
	history = time.Hour
	// Clients back off for up to a minute, so a longer silence means that retries succeed.
	backoff = time.Minute
	// One election fails everything that waits for it at once, so the lines of one
	// moment are one accident, however many there are.
	moment = time.Second
	// Up to this many lines, each was chosen. In a longer excerpt, one line in this many is.
	shortExcerpt = 50
	// So many lines in one episode make slight delays a problem.
	frequent = 100
	// An Event that keeps occurring is updated every five minutes (client-go's spam filter).
	eventRefresh = 6 * time.Minute
	// A pod that waits for its network or volumes is retried about this often in the first minute.
	startupRetries = 10
	// Components that start together wait for each other for less than this.
	startupWait = 45 * time.Second
	// Back-off doubles from about a second, so a short burst needs only a short silence.
	shortBackoff = 10 * time.Second
	// Trouble that returns this often after recovering is not over.
	flapping = 3
)

// An assessment is a hit with its verdict.
type assessment struct {
	log      *logs.Log
	hit      logs.Hit
	result   interpret.Result
	status   checks.Status
	why      string // it is only advice
	currency currency
}

// suspect reports whether a hit can explain a present symptom, even if it is too
// slight, or too close to a start, to be a problem by itself.
func (a assessment) suspect() bool {
	// The garbage collector keeps watching a deleted CRD for days, and nothing waits for that.
	optional := a.result.Entities["optional"] != ""
	return a.currency == ongoing && !optional && a.hit.Follows == "" && a.result.Entry.Trouble()
}

// tier orders hits: what holds now, then what has ceased, then advice.
func (a assessment) tier() int {
	switch {
	case a.status.Bad() && a.currency != ceased:
		return 0
	case a.suspect() && a.result.Precision() >= condition.GivesReason:
		return 1
	case a.status.Bad():
		return 2
	case a.suspect():
		return 3
	}
	return 4
}

// assess weighs the hits of one check in a log.
func assess(p *checks.Pass, c *interpret.Check, l *logs.Log) (out []assessment) {
	for _, h := range l.Hits {
		if h.ID != c.ID {
			continue
		}
		if r, ok := h.Result(); ok {
			status, why := weigh(r.Match, l, h)
			now := currencyOf(r.Match, l, h)
			if f, ok := contraryFacts[c.Condition]; ok && (status.Bad() || now == ongoing) && !l.Period {
				if refuted := f.refute(p, r.Entities); refuted != "" {
					status, why, now = checks.Info, refuted, undecided
				}
			}
			out = append(out, assessment{l, h, r, status, why, now})
		}
	}
	return out
}

// byImportance orders the hits of one process. What it logs now comes before what it logged before a restart.
func byImportance(a, b assessment) int {
	age := func(x assessment) int {
		if x.log.Previous {
			return 1
		}
		return 0
	}
	return cmp.Or(a.tier()-b.tier(),
		b.result.Rank()-a.result.Rank(), cmp.Compare(b.status, a.status), age(a)-age(b), b.hit.Count-a.hit.Count)
}

// weigh returns the status of a hit and, if it is only advice, the reason.
func weigh(m interpret.Match, l *logs.Log, h logs.Hit) (checks.Status, string) {
	if !m.Entry.Trouble() {
		return checks.Info, ""
	}
	if h.Follows != "" && m.Entry.Kind != interpret.Symptom {
		return checks.Info, "reported by " + h.Follows
	}
	if why := cmp.Or(ended(m, l, h), startupNoise(m, l, h), tooSlight(m, l, h, lastEpisode(l, h))); why != "" {
		return checks.Info, why
	}
	if by := explainedBy(m, l, h); by != "" {
		return checks.Info, "reported by " + by
	}
	down := m.Fatal && !l.Previous
	if m.Entry.Has(interpret.Critical) || down && (m.Entry.Kind != interpret.Symptom || m.Entry.Has(interpret.Broad)) {
		return checks.Critical, ""
	}
	return checks.Warning, ""
}

// explainedBy returns the check that reports a bare connection error together with
// the operation that it broke, from other lines about the same address.
func explainedBy(m interpret.Match, l *logs.Log, h logs.Hit) string {
	peer := h.Entities["peer"]
	if m.Entry.Kind != interpret.Error || m.Operation != nil || m.Fatal || peer == "" {
		return ""
	}
	for _, other := range l.Hits {
		if other.Error != m.Entry.ID || other.Entities["peer"] != peer {
			continue
		}
		if r, ok := other.Result(); ok && r.Entry.Kind != interpret.Error {
			if status, _ := weigh(r.Match, l, other); status.Bad() {
				return other.ID
			}
		}
	}
	return ""
}

// chosen reports whether somebody picked the hit's lines, as opposed to handing
// over a log that happens to be short.
func chosen(l *logs.Log, h logs.Hit) bool {
	switch {
	case !l.Excerpt:
		return false
	case l.Lines <= shortExcerpt || l.Exited || interpret.Emitter(h.Emitter) == interpret.Events:
		return true
	}
	atEnd := l.Last.Sub(h.Last) < moment
	return h.Last.IsZero() || atEnd || !l.Started && h.Count*shortExcerpt >= l.Lines
}

// lastEpisode returns the lines that count towards a threshold.
func lastEpisode(l *logs.Log, h logs.Hit) logs.Span {
	if len(h.Episodes) == 0 || l.Period || chosen(l, h) {
		return logs.Span{First: h.First, Last: h.Last, Count: h.Count}
	}
	return h.Episodes[len(h.Episodes)-1]
}

// ended says why the trouble is over, or returns "".
func ended(m interpret.Match, l *logs.Log, h logs.Hit) string {
	silence := silenceAfter(l, h)
	retried := m.Entry.Has(interpret.Startup) && !l.Excerpt && !l.Exited
	switch {
	case l.Period && !h.AtStart:
		return ""
	case h.Cleared && h.Relapses < flapping:
		return "a later line shows recovery"
	case h.Last.IsZero() || l.Period:
		return ""
	case !l.Excerpt && l.At.Sub(h.Last) > history, !l.Excerpt && h.Object != "" && l.At.Sub(h.Last) > eventRefresh:
		return "ended " + checks.Span(l.At.Sub(h.Last)) + " before the evidence does"
	case m.Fatal && !l.Exited && !chosen(l, h) && silence > logs.StartupGrace:
		return "the process has since restarted and kept running"
	case m.Entry.Has(interpret.Critical), chosen(l, h) && (m.Fatal || !endsQuietly(l)):
		return ""
	case silence > logs.EpisodeGap, retried && silence > retriesStopped(l, h):
		return "not repeated in the last " + checks.Span(silence) + " of the log"
	}
	return ""
}

// retriesStopped returns the silence after which a retried request must have
// succeeded. In a live log, ten missed repetitions show it sooner.
func retriesStopped(l *logs.Log, h logs.Hit) time.Duration {
	const missed = 10
	s := lastEpisode(l, h)
	if l.Node == "" || s.Count < missed {
		return 2 * backoff
	}
	return min(2*backoff, max(backoff/2, missed*s.Last.Sub(s.First)/time.Duration(s.Count)))
}

// silenceAfter returns for how long a hit is known not to have recurred.
func silenceAfter(l *logs.Log, h logs.Hit) time.Duration {
	if l.Node != "" { // read live: it has logged nothing more until now
		return l.At.Sub(h.Last)
	}
	return l.Last.Sub(h.Last)
}

// endsQuietly reports whether a log goes on for long after its last trouble.
func endsQuietly(l *logs.Log) bool {
	return len(l.Repeated) == 0 &&
		!slices.ContainsFunc(l.Hits, func(h logs.Hit) bool { return l.Last.Sub(h.Last) <= logs.EpisodeGap })
}

// startupNoise says why the lines are part of a normal start, or returns "".
func startupNoise(m interpret.Match, l *logs.Log, h logs.Hit) string {
	if m.Fatal || m.Entry.Has(interpret.Critical) || h.Last.IsZero() {
		return ""
	}
	expected := m.Entry.Has(interpret.Startup) || m.Entry.Kind == interpret.Symptom
	stopped := l.Last.Sub(h.Last) > backoff
	lasted := h.Last.Sub(lastEpisode(l, h).First)
	settled := silenceAfter(l, h) > min(backoff, shortBackoff+lasted)
	switch {
	case expected && h.AtStart && !l.Exited && (settled || !l.Excerpt && lasted < startupWait):
		return "expected while the process starts"
	case h.Object != "": // Events have no start to count from
		if expected && !l.Excerpt && h.Count < startupRetries {
			return "expected while a pod or node starts"
		}
	case !chosen(l, h) && !l.Period && stopped && (h.AtStart || h.Last.Sub(l.First) < logs.StartupGrace):
		return "only at the start, and not in the last " + checks.Span(l.Last.Sub(h.Last)) + " of the log"
	}
	return ""
}

// tooSlight says why an episode is too small to be a problem, or returns "".
func tooSlight(m interpret.Match, l *logs.Log, h logs.Hit, s logs.Span) string {
	e := m.Entry
	mild := h.Worst > 0 && h.Worst < e.Slow
	switch {
	case m.Fatal || e.Has(interpret.Critical):
	case chosen(l, h) && (s.Count >= e.Few && !(mild && l.Started) || !mild && !e.Has(interpret.Frequent)):
	case s.Count < e.Few || mild && s.Count < frequent:
		return "too few to be a problem"
	case e.Has(interpret.ExcerptOnly):
		return "common in the logs of healthy clusters"
	case e.Few > 1 && !s.Last.IsZero() && s.Last.Sub(s.First) < moment && l.Last.Sub(s.Last) > backoff && h.Object == "":
		return "a single burst, not repeated in the last " + checks.Span(l.Last.Sub(s.Last)) + " of the log"
	}
	return ""
}
