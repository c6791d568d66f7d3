package watch

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/report"
)

const (
	// settle is the quiet time that ends an episode. It makes one of several stalls in a row.
	settle = time.Minute
	// maxBuffer bounds the compressed captures of open episodes. One of three nodes is far below 1 MiB.
	maxBuffer = 32 << 20
	// maxOpen bounds the episodes whose end cannot be observed, and that would pile up.
	maxOpen = 500
)

// An eventKind says what a line reports.
type eventKind string

const (
	present   eventKind = "present" // at the start
	started   eventKind = "started"
	ended     eventKind = "ended"
	stillOpen eventKind = "open" // at the exit
)

type event struct {
	kind eventKind
	episode
}

// A tracker turns a series of diagnoses into episodes. It has no clock and does no I/O.
type tracker struct {
	open    []*episode
	last    *diagnosis // nil before the first
	horizon time.Time  // what happened up to then has been reported, or was before the start
}

// observe takes the next diagnosis, and returns what has started or ended.
func (t *tracker) observe(d *diagnosis) (events []event) {
	if t.last == nil {
		t.last, t.horizon = d, d.to
		return t.begin(d)
	}
	seen := map[*episode][]sighting{}
	for _, s := range sightings(d.report) {
		span := s.since(t.horizon)
		if !s.active && span.To.IsZero() {
			continue
		}
		i := slices.IndexFunc(t.open, func(e *episode) bool { return e.is(s) })
		if i < 0 {
			span.From = t.start(s, span, d)
			// Muted until it is clear that no other episode accounts for it.
			i, t.open = len(t.open), append(t.open, &episode{span: span, muted: true, before: t.last.capture})
		}
		seen[t.open[i]] = append(seen[t.open[i]], s)
	}
	fresh := map[*episode]bool{}
	for _, e := range t.open {
		fresh[e] = t.update(e, seen[e], d)
	}
	for _, e := range t.open {
		if e.muted && len(seen[e]) > 0 && t.standsAlone(e, seen[e][0], fresh[e], d) {
			e.muted = false
			events = append(events, event{started, *e})
		}
	}
	t.open = slices.DeleteFunc(t.open, func(e *episode) bool {
		over := !e.active && !d.to.Before(e.span.To.Add(settle))
		if over {
			t.horizon = d.to
		}
		if over && !e.muted {
			events = append(events, event{ended, *e})
		}
		return over
	})
	t.open, t.last = slices.Delete(t.open, 0, max(0, len(t.open)-maxOpen)), d
	t.trim()
	return events
}

func (t *tracker) begin(d *diagnosis) (events []event) {
	for _, s := range sightings(d.report)[:len(d.report.Problems)] {
		e := &episode{initial: true, active: s.active}
		e.span.From, e.span.To = d.from, d.to
		if !s.FirstSeen.IsZero() {
			e.span.From = earlier(s.FirstSeen, d.from)
		}
		e.saw(s, d)
		events = append(events, event{present, *e})
		if s.active {
			t.open = append(t.open, e)
		}
	}
	return events
}

// start returns when a new episode began. Evidence can be older than that, as a pod is.
func (t *tracker) start(s sighting, dated report.Period, d *diagnosis) time.Time {
	switch old := dated.From.Before(t.horizon); {
	case old && s.active:
		return d.noticed
	case old:
		return later(t.horizon, earlier(t.last.from, dated.To))
	case s.active && len(s.Periods) == 0:
		return earlier(dated.From, d.noticed)
	}
	return dated.From
}

// update applies a diagnosis to an episode, and reports whether it is new or has occurred again.
func (t *tracker) update(e *episode, seen []sighting, d *diagnosis) (fresh bool) {
	fresh = e.causes == nil
	var dated time.Time
	for _, s := range seen {
		e.saw(s, d)
		dated = later(dated, s.since(t.horizon).To)
		if n := len(s.Periods); n > 0 && s.Periods[n-1].From.After(t.last.to) {
			fresh = true
		}
	}
	was := e.active
	e.active = slices.ContainsFunc(seen, func(s sighting) bool { return s.active }) || was && e.lasts(d.report)
	switch {
	case e.active:
		e.span.To = d.to
	case was && dated.IsZero():
		e.span.To = later(e.span.To, d.noticed)
	case was:
		e.span.To = later(e.span.From, dated)
	default:
		e.span.To = later(e.span.To, dated)
	}
	return fresh
}

// standsAlone reports whether an episode deserves lines of its own. An unexplained effect that appears
// as another episode starts or ends, such as a restart, does not, unless it keeps doing harm.
func (t *tracker) standsAlone(e *episode, s sighting, fresh bool, d *diagnosis) bool {
	near := func(x time.Time) bool { return d.from.Sub(x) < settle }
	sideEffect := slices.ContainsFunc(t.open, func(other *episode) bool {
		edge := !other.initial && near(other.span.From) || !other.active && near(other.span.To)
		return !other.muted && edge && (s.unexplained() || overlap(s.causes(), other.best.symptoms()))
	})
	return !sideEffect && (fresh || s.harmful())
}

// due returns when the open episodes need the next diagnosis, or limit if that is earlier.
// The longer an episode has lasted, the less often it is checked.
func (t *tracker) due(limit time.Time) time.Time {
	const soonest = 20 * time.Second
	for _, e := range t.open {
		switch {
		case e.muted:
		case !e.active:
			limit = earlier(limit, e.span.To.Add(settle))
		case !e.initial:
			limit = earlier(limit, t.last.to.Add(max(soonest, t.last.to.Sub(e.span.From)/2)))
		}
	}
	return limit
}

// stop closes all episodes. A problem that was there from start to exit is no news.
func (t *tracker) stop() (events []event) {
	for _, e := range t.open {
		switch {
		case e.muted:
		case !e.active:
			events = append(events, event{ended, *e})
		case !e.initial || e.best.harmful():
			events = append(events, event{stillOpen, *e})
		}
	}
	t.open = nil
	return events
}

// trim drops captures beyond maxBuffer: first those from before the episodes, and of these the oldest.
func (t *tracker) trim() {
	var during, before []*[]byte
	for _, e := range slices.Backward(t.open) {
		during, before = append(during, &e.during), append(before, &e.before)
	}
	size, kept := 0, map[*byte]bool{} // episodes share captures
	for _, c := range append(during, before...) {
		switch {
		case len(*c) == 0 || kept[&(*c)[0]]:
		case size+len(*c) > maxBuffer:
			*c = nil
		default:
			size, kept[&(*c)[0]] = size+len(*c), true
		}
	}
}
