package html

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/chrono"
	"github.com/ktriage/ktriage/internal/report"
)

// The chart's horizontal positions are percentages, so it fits any width while its
// text and the strokes that keep a short episode visible stay the same size.

const (
	laneHeight = 24
	// maxLanes is how many instances of a component get a lane each; more share one.
	maxLanes = 7
	// maxTicks is how many labels fit on a wide screen. A narrow one shows every second.
	maxTicks = 8
)

// chart draws marks on one time axis, in a lane per instance. The axis includes
// from and to, which may be zero.
func chart(marks []Mark, from, to time.Time) markup {
	marks = merged(marks)
	x := newAxis(marks, from, to)
	ticks := x.ticks()
	grid := each(ticks, func(t tick) markup {
		return el("line", attr{"x1", x.percent(t.at)}, attr{"x2", x.percent(t.at)}, attr{"y1", "0"}, attr{"y2", "100%"})
	})
	labels := each(ticks, func(t tick) markup {
		return el("text", class(t.class), attr{"x", x.percent(t.at)}, attr{"y", "13"}, t.label)
	})
	rows := each(lanes(marks), func(l lane) markup {
		worstLast := slices.SortedStableFunc(slices.Values(l.marks), func(a, b Mark) int { return a.status.Severity() - b.status.Severity() })
		return el("div", class("lane"), el("span", class("target"), l.name),
			el("svg", attr{"role", "img"}, attr{"aria-label", l.name + ": " + checks.Count(len(l.marks), "episode")}, attr{"width", "100%"}, attr{"height", fmt.Sprint(laneHeight)},
				el("rect", class("slot"), attr{"width", "100%"}, attr{"height", "100%"}), grid, each(worstLast, x.draw)),
			el("small", l.caption())) + nl
	})
	key := func(m Mark, label string) markup {
		return el("span", class("key"), el("svg", attr{"width", "22"}, attr{"height", fmt.Sprint(laneHeight)}, m.shape("0", "100%")), label)
	}
	var approximate Mark
	approximate.cause, approximate.Approximate = true, true
	return el("figure", class("chart"), nl,
		el("div", class("lane"), el("span"), el("svg", attr{"width", "100%"}, attr{"height", "16"}, labels)), nl, rows,
		el("figcaption",
			el("p", x.from.Format(time.DateTime)+" to "+at(x.to)),
			key(Mark{cause: true}, "cause"), " ", key(Mark{}, "symptom or log message"), " ", key(approximate, "at some time in this period"), " ",
			el("span", class("key"), "▸ ongoing"), " ", el("span", class("key"), "blue: ended, or advice"))) + nl + listing(marks)
}

// listing has the chart's content as text.
func listing(marks []Mark) markup {
	head := each([]string{"when (UTC)", "where", "what"}, func(s string) markup { return el("th", s) })
	rows := each(marks, func(m Mark) markup {
		return el("tr", el("td", m.when()), el("td", target(m.where)), el("td", m.summary)) + nl
	})
	return el("details", el("summary", "As a table"), el("div", class("wide"), el("table", el("thead", el("tr", head)), el("tbody", nl, rows))))
}

func (m Mark) when() string {
	if m.ongoing {
		return m.When() + ", ongoing"
	}
	return m.When()
}

// merged joins the overlapping marks of one finding, as several runs list one
// episode. The later in the list describes it. The result is in order of time.
func merged(marks []Mark) (out []Mark) {
	type finding struct {
		check       checks.ID
		where       string
		approximate bool
	}
	by := map[finding][]Mark{}
	for _, m := range marks {
		k := finding{m.check, m.where.String(), m.Approximate}
		by[k] = append(slices.DeleteFunc(by[k], func(o Mark) bool {
			if !m.overlaps(o) {
				return false
			}
			m.From, m.To, m.ongoing = chrono.Earlier(m.From, o.From), chrono.Later(m.To, o.To), m.ongoing || o.ongoing
			if o.status.Bad() && o.status.Severity() > m.status.Severity() {
				m.status = o.status
			}
			return true
		}), Mark{})
		by[k][len(by[k])-1] = m
	}
	for _, ms := range by {
		out = append(out, ms...)
	}
	slices.SortFunc(out, func(a, b Mark) int {
		return cmp.Or(a.From.Compare(b.From), a.To.Compare(b.To), cmp.Compare(a.where.String(), b.where.String()), cmp.Compare(a.check, b.check), cmp.Compare(a.When(), b.When()))
	})
	return out
}

// A lane has the marks of one instance.
type lane struct {
	name  string
	marks []Mark
}

// lanes are in the order of a report's components.
func lanes(marks []Mark) (out []lane) {
	by := map[collectors.Component]map[string][]Mark{}
	for _, m := range marks {
		if by[m.lane.Component] == nil {
			by[m.lane.Component] = map[string][]Mark{}
		}
		by[m.lane.Component][m.lane.String()] = append(by[m.lane.Component][m.lane.String()], m)
	}
	rank := func(c collectors.Component) uint { return uint(slices.Index(collectors.Components, c)) } // an unknown one is last
	for _, c := range slices.SortedFunc(maps.Keys(by), func(a, b collectors.Component) int { return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b)) }) {
		if n := len(by[c]); n > maxLanes {
			out = append(out, lane{fmt.Sprintf("%s (%d)", c, n), slices.DeleteFunc(slices.Clone(marks), func(m Mark) bool { return m.lane.Component != c })})
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(by[c])) {
			out = append(out, lane{laneName(by[c][name][0].lane), by[c][name]})
		}
	}
	return out
}

// laneName words an instance as the report does, such as "etcd on cp-1".
func laneName(t collectors.Target) string {
	if t.Component == changesLane {
		return t.String()
	}
	return report.ProcessName(t)
}

// caption names the lane's latest cause, or else its latest symptom.
func (l lane) caption() string {
	first, others := l.marks[0], map[checks.ID]bool{}
	for _, m := range l.marks {
		if others[m.check] = true; m.cause || !first.cause {
			first = m
		}
	}
	s := first.summary
	if first.lane.Component == changesLane {
		return checks.Count(len(others), "change") + "; the last: " + s
	}
	if first.status.Bad() {
		s = first.status.String() + ": " + s
	}
	if len(others) > 1 {
		s = fmt.Sprintf("%s (and %d more)", s, len(others)-1)
	}
	return s
}

// An axis is a span of time of at least a minute.
type axis struct{ from, to time.Time }

// newAxis spans the marks. Given a start, it cuts off a problem that has been
// ongoing for longer, which would squeeze all else into the last pixel.
func newAxis(marks []Mark, from, to time.Time) axis {
	x := axis{from, to}
	for _, m := range marks {
		if from.IsZero() || !m.ongoing {
			x.from = chrono.Earlier(cmp.Or(x.from, m.From), m.From)
		}
		x.to = chrono.Later(x.to, m.To)
	}
	return axis{chrono.Earlier(x.from, x.to.Add(-time.Minute)).UTC(), x.to.UTC()}
}

// position is in percent of the axis.
func (x axis) position(t time.Time) float64 {
	return min(100, max(0, 100*float64(t.Sub(x.from))/float64(x.to.Sub(x.from))))
}

func (x axis) percent(t time.Time) string { return fmt.Sprintf("%.2f%%", x.position(t)) }

func (x axis) draw(m Mark) markup {
	const least = 0.1 // a rectangle without width has no stroke
	width := max(least, x.position(m.To)-x.position(m.From))
	title := el("title", m.when()+": "+m.where.String()+": "+m.summary)
	return m.shape(x.percent(m.From), fmt.Sprintf("%.2f%%", width), title) + when(m.ongoing, func() markup {
		return el("svg", attr{"x", x.percent(m.To)}, el("path", class("mark", m.status.String()), attr{"d", "M5 8l6 4-6 4z"}))
	})
}

// shape is tall for a cause, and flat and below it for a symptom. It is solid if exact and dashed if not.
func (m Mark) shape(x, width string, inside ...any) markup {
	y, height, classes := laneHeight-5, 4, []string{"mark", m.status.String()}
	if m.cause {
		y, height = 1, laneHeight-10
	}
	if m.ongoing { // lighter, or it would hide the episodes during it
		classes = append(classes, "ongoing")
	}
	if m.Approximate {
		classes = append(classes, "approximate")
	}
	return el("rect", append(inside, class(classes...), attr{"x", x}, attr{"width", width},
		attr{"y", fmt.Sprint(y)}, attr{"height", fmt.Sprint(height)})...)
}

type tick struct {
	at           time.Time
	label, class string
}

const day = 24 * time.Hour

var steps = []time.Duration{
	10 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
	time.Hour, 2 * time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour, day, 2 * day, 4 * day, 7 * day,
}

// ticks are at round times. One at midnight shows the date.
func (x axis) ticks() (out []tick) {
	least := x.to.Sub(x.from) / maxTicks
	step := steps[len(steps)-1]
	if i := slices.IndexFunc(steps, func(s time.Duration) bool { return s > least }); i >= 0 {
		step = steps[i]
	}
	for step <= least {
		step *= 2
	}
	for t := x.from.Add(step - 1).Truncate(step); !t.After(x.to) && len(out) < maxTicks; t = t.Add(step) {
		layout, class := "15:04", "odd"
		switch {
		case step > 60*day:
			layout = "Jan 2006"
		case step < time.Minute:
			layout = time.TimeOnly
		case t.Truncate(day).Equal(t):
			layout = "Jan 02"
		}
		if t.Truncate(2 * step).Equal(t) {
			class = "even"
		}
		out = append(out, tick{t, t.Format(layout), class})
	}
	return out
}
