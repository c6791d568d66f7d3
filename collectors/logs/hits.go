package logs

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const (
	// EpisodeGap is the pause after which the same trouble counts as a new episode.
	EpisodeGap = 10 * time.Minute
	// StartupGrace is how long a starting process may wait for others that start with it.
	StartupGrace = 2 * time.Minute

	// Errors still in flight are logged just after a recovery, and are no relapse.
	settling    = 5 * time.Second
	maxEpisodes = 100
)

// A hitKey is what the lines that count as one hit have in common.
type hitKey struct {
	entry, operation, err *interpret.Entry
	follows               *interpret.Check
	emitter               interpret.Emitter
	fatal, onStop         bool
	subject, repair, host string
	pod                   string // that a prompt or a prefix names
	holds, mild           bool
}

type tracked struct {
	Hit
	writer, object string // of its last line
	podUID         string // of the pod that all its lines are about, if there is one
	process        process
	attempts       *attempts // of its writer, if it is an exit
	lines          int       // of the log, up to its last one
	clearedAt      time.Time
	previous       time.Time        // of its last line or, if that has none, of the dated line before it
	reached        time.Time        // the latest time in the log up to its last line
	resumed        time.Time        // the first line of the process after its exit
	pauses         [3]time.Duration // the latest of a second or more
	forms          []byForm         // of each of Lists
}

// record counts the line that was last classified under each of its readings.
func (r *Reader) record(matches []interpret.Match, by interpret.Emitter, l *logline.Line) {
	r.recordList(matches, by, l, nil)
}

// recordList is record for a line that may report a large list, which counts once however many lines do.
func (r *Reader) recordList(matches []interpret.Match, by interpret.Emitter, l *logline.Line, large *interpret.List) {
	var took time.Duration
	if large != nil {
		took = large.Took
	} else if r.scanner.Topics().Has(interpret.HasDuration) {
		took = interpret.Duration(l.Text)
	}
	pod, redacted := r.containerOf(by, l), false
	for i := 0; i < len(matches); i++ {
		m := matches[i]
		p := r.processOf(by, l, m)
		key := hitKey{
			entry:     m.Entry,
			operation: m.Operation,
			err:       m.Error,
			emitter:   by,
			fatal:     m.Fatal,
			subject:   subject(m, l),
			repair:    l.Repair,
			host:      p.host,
			pod:       pod.Pod,
			holds:     l.Holds,
			mild:      took > 0 && took < m.Entry.Slow,
		}
		if i > 0 && (m.Entry.Slow == 0 || matches[0].Entry.Slow == 0) { // one delay in another counts as both
			key.follows = matches[0].Entry.Check
		}
		key.onStop = r.beganWithStop(key, l.At)
		key, h := r.find(key)
		if h != nil && m.Entry.Has(interpret.Startup) && r.endedWithStart(h) {
			h = nil // so the lines of a normal start do not date, count towards or stand for later trouble
		}
		if quoted := h == nil || took > h.Worst; quoted && !redacted { // most lines are only counted
			if redacted = true; interpret.Redact(l) && !byFields(m, l) {
				matches, _ = new(interpret.Scanner).Classify(by, l) // the caller still has the others
				i--
				continue
			}
		}
		if h == nil {
			if h = r.newHit(key); key.pod != r.log.Container.Pod {
				h.Container = Container{Namespace: pod.Namespace, Pod: strings.Clone(pod.Pod), Name: strings.Clone(pod.Name)}
			}
		}
		if large != nil && !h.addList(*large, took) {
			continue
		}
		if m.Entry.Has(interpret.Request) {
			if q, ok := interpret.ListOf(l.Text); ok {
				h.addList(q, took)
			}
		}
		if h.Count == 0 || took > h.Worst {
			d := m.Describe(l)
			h.Diagnosis, h.Quote, h.Entities = d.Diagnosis, d.Quote, d.Entities
			h.Sample, h.Line, h.Object, h.Worst = sample(l), l.Number, strings.Clone(l.Object), took
			h.Node = l.Node
		}
		if l.State != nil && (h.Count == 0 || l.State.Lasted < h.Lasted) {
			h.Lasted = l.State.Lasted
		}
		if l.Object != h.object && l.Object != h.Object {
			h.object = strings.Clone(l.Object)
			h.MoreObjects++
		}
		if h.Cleared && l.At.Sub(h.clearedAt) > settling {
			h.Relapses++
		}
		h.Stopping, h.Repair = key.onStop && r.stop.concerns(by, p), key.repair
		h.notePod(l)
		r.noteHangUp(h, m.Entry, l)
		if i == 0 && m.Entry.Trouble() {
			r.notePanic(h, l)
		}
		h.Cleared, h.lines, h.attempts = false, r.log.Lines, r.exiting
		h.AtStart = r.isStarting()
		if h.Count == 0 {
			h.SinceBoot[0] = l.SinceBoot
		}
		h.SinceBoot = [...]time.Duration{min(h.SinceBoot[0], l.SinceBoot), max(h.SinceBoot[1], l.SinceBoot)}
		h.count(l.Since, l.At, max(1, l.Count))
		h.burst(l.At, took)
		h.Aged, h.Uptime, h.previous, h.reached = l.Aged, 0, r.dated, r.log.Last
		if writer := r.writerOf(by, l); writer != h.writer {
			h.writer = strings.Clone(writer)
		}
		if h.process.program = p.program; p.program != "" {
			run := r.run(p)
			run.Exited = run.Exited || m.Fatal
		}
		r.log.Exited = r.log.Exited || m.Fatal
	}
}

func (r *Reader) isStarting() bool {
	return !r.started.IsZero() && r.log.Last.Sub(r.started) < StartupGrace
}

// endedWithStart reports whether a hit has only lines from the start of its process, which has recovered and finished starting.
func (r *Reader) endedWithStart(h *tracked) bool {
	return h.Cleared && h.AtStart && !h.First.Before(r.started) && !r.isStarting()
}

// subject tells apart the lines of one entry that are about different things.
func subject(m interpret.Match, l *logline.Line) string {
	switch {
	case m.Entry.Has(interpret.Fallback):
		return string(interpret.AppendTemplate(nil, l.Text))
	case len(m.Entities) == 0 || !m.Entry.Trouble():
		return l.Object
	}
	parts := append(make([]string, 0, 4), l.Object)
	for _, v := range m.Entities {
		parts = append(parts, v)
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

// find returns the key under which a line counts, and its hit if there is one yet.
func (r *Reader) find(key hitKey) (hitKey, *tracked) {
	h := r.byKey[key]
	if h == nil && r.variants[key.entry] >= maxVariants {
		if key.subject = ""; r.variants[key.entry] >= maxVariants+maxWriters {
			key.host, key.pod = "", r.log.Container.Pod
		}
		h = r.byKey[key]
	}
	return key, h
}

func (r *Reader) newHit(key hitKey) *tracked {
	h := &tracked{Hit: Hit{ID: key.entry.Check.ID, Emitter: string(key.emitter), Fatal: key.fatal, OnStop: key.onStop, Holds: key.holds, Repair: key.repair}}
	if key.entry.Kind == interpret.Benign {
		h.ID = interpret.HarmlessCheck
	}
	if key.follows != nil {
		h.Follows = key.follows.ID
	}
	for id, e := range map[*string]*interpret.Entry{&h.Entry: key.entry, &h.Operation: key.operation, &h.Error: key.err} {
		if e != nil {
			*id, r.byCondition[e.Condition] = e.ID, append(r.byCondition[e.Condition], h)
		}
	}
	if r.variants[key.entry]++; key.fatal && len(r.exits) < maxWriters {
		r.exits = append(r.exits, h)
	}
	key.subject, key.host, key.pod = strings.Clone(key.subject), strings.Clone(key.host), strings.Clone(key.pod)
	h.Host, h.process.host = key.host, key.host
	r.byKey[key], r.hits = h, append(r.hits, h)
	return h
}

// count adds n occurrences up to a time, which may be zero or out of order. An Event knows since when.
func (h *tracked) count(since, at time.Time, n int) {
	if h.Count += n; at.IsZero() {
		return
	}
	if since.IsZero() || since.After(at) {
		since = at
	}
	widen(&h.First, &h.Last, since)
	widen(&h.First, &h.Last, at)
	for i := len(h.Episodes) - 1; i >= 0; i-- {
		if e := &h.Episodes[i]; since.Sub(e.Last) <= EpisodeGap && e.First.Sub(at) <= EpisodeGap {
			if pause := max(since.Sub(e.Last), e.First.Sub(at)); pause >= time.Second && i == len(h.Episodes)-1 {
				h.pauses = [...]time.Duration{pause, h.pauses[0], h.pauses[1]}
			}
			widen(&e.First, &e.Last, since)
			widen(&e.First, &e.Last, at)
			e.Count += n
			return
		}
	}
	if len(h.Episodes) == maxEpisodes { // keep the largest and the latest
		smallest := slices.MinFunc(h.Episodes[:maxEpisodes-1], func(a, b Span) int { return a.Count - b.Count })
		h.Episodes = slices.DeleteFunc(h.Episodes, func(e Span) bool { return e == smallest })
	}
	h.Episodes, h.Relapses = append(h.Episodes, Span{since, at, n}), 0
	if at.Equal(h.Last) {
		clear(h.pauses[:])
	}
	slices.SortFunc(h.Episodes, func(a, b Span) int { return a.First.Compare(b.First) })
}
