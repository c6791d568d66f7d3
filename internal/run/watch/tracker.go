package watch

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/chrono"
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
	cluster report.ClusterRef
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
	seen, fresh := map[*episode][]sighting{}, map[*episode]bool{}
	for _, s := range sightings(d.report) {
		e := t.episodeOf(s, d)
		if e == nil {
			continue
		}
		again := len(s.Periods) > 0 && s.Periods[len(s.Periods)-1].From.After(t.last.to)
		seen[e], fresh[e] = append(seen[e], s), fresh[e] || again || e.causes == nil
		e.saw(s, d)
	}
	for _, e := range t.open {
		e.update(seen[e], d)
	}
	var starts []event
	for _, e := range t.open {
		if e.muted && len(seen[e]) > 0 && t.standsAlone(e, seen[e][0], fresh, d) {
			e.muted = false
			starts = append(starts, event{started, *e})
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
	return append(events, starts...)
}

func (t *tracker) begin(d *diagnosis) (events []event) {
	for _, s := range sightings(d.report)[:len(d.report.Problems)] {
		e := &episode{initial: true, active: s.active}
		e.span.From, e.span.To = d.from, d.to
		if !s.FirstSeen.IsZero() {
			e.span.From = chrono.Earlier(s.FirstSeen, d.from)
		}
		e.saw(s, d)
		events = append(events, event{present, *e})
		if s.active {
			t.open = append(t.open, e)
		}
	}
	return events
}

// episodeOf returns the episode of a sighting, which may be new, or nil if the sighting is old news.
func (t *tracker) episodeOf(s sighting, d *diagnosis) *episode {
	i := slices.IndexFunc(t.open, func(e *episode) bool { return e.is(s) && !e.rested(s) })
	span := s.since(t.horizon)
	switch news := !span.To.IsZero(); {
	case i >= 0 && news && span.From.After(t.last.from): // another source may have seen it begin earlier
		t.open[i].span.From = chrono.Earlier(t.open[i].span.From, span.From)
		return t.open[i]
	case i >= 0 && (news || s.active || !s.since(t.open[i].span.From).To.IsZero()):
		return t.open[i]
	case !news && !s.active:
		return nil
	}
	span.From = t.start(s, span, d)
	// It is muted until it is clear that no other episode accounts for it.
	e := &episode{span: span, muted: true, before: t.last.capture}
	t.open = append(t.open, e)
	return e
}

// start returns when a new episode began. Evidence can be older than that, as a pod is.
func (t *tracker) start(s sighting, dated report.Period, d *diagnosis) time.Time {
	switch old := dated.From.Before(chrono.Earlier(t.horizon, t.last.from)); {
	case old && s.active:
		return d.noticed
	case old:
		return chrono.Later(t.horizon, chrono.Earlier(t.last.from, dated.To))
	case s.active && len(s.Periods) == 0:
		return chrono.Earlier(dated.From, d.noticed)
	}
	return dated.From
}

// standsAlone reports whether an episode deserves lines of its own. A possible effect of another episode
// that is starting, ending or intermittent does not, unless it persists for two more minutes.
func (t *tracker) standsAlone(e *episode, s sighting, fresh map[*episode]bool, d *diagnosis) bool {
	sideEffect := slices.ContainsFunc(t.open, func(other *episode) bool {
		changing := !other.active || len(other.best.Periods) > 0 && !other.initial || !other.initial && d.from.Sub(other.span.From) < 2*settle
		announced := !other.muted || fresh[other] && !other.best.follows(s)           // or about to be
		milder := other.initial && other.best.Status.Severity() < s.Status.Severity() // it did no such harm before
		return other != e && announced && changing && !milder && s.follows(other.best)
	})
	return fresh[e] && !sideEffect || s.persists() && d.from.Sub(e.span.From) >= 2*settle
}

// due returns when the open episodes need the next diagnosis, or limit if that is earlier.
// The longer an episode has lasted, the less often it is checked.
func (t *tracker) due(limit time.Time) time.Time {
	const soonest = 20 * time.Second
	for _, e := range t.open {
		switch {
		case e.muted:
		case !e.active:
			limit = chrono.Earlier(limit, e.span.To.Add(settle))
		case !e.initial:
			limit = chrono.Earlier(limit, t.last.to.Add(max(soonest, t.last.to.Sub(e.span.From)/2)))
		}
	}
	return limit
}

// stop closes all episodes. A warning that was there from start to exit is no news.
func (t *tracker) stop() (events []event) {
	for _, e := range t.open {
		switch {
		case e.muted:
		case !e.active:
			events = append(events, event{ended, *e})
		case !e.initial || e.best.Status == checks.Critical:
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
