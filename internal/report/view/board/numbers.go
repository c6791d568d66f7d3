package board

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report/view/vitalsview"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A line is a vital that the board shows. Where there is little room, the highest rank is left out first.
type line struct {
	name string
	rank int
}

// spacious is the rank of the empty lines between the tables.
const spacious = 7

// tables has the numbers that tell most of how a control plane does.
var tables = []struct {
	component collectors.Component
	lines     []line
}{
	{collectors.Etcd, []line{{"fsync p99", 1}, {"commit p99", 3}, {"peer rtt p99", 5}, {"db size", 2}, {"pending", 6}, {"apply lag", 6}}},
	{collectors.APIServer, []line{
		{"qps", 1}, {"write p99", 1}, {"read p99", 4}, {"list p99", 6}, {"etcd p99", 6}, {"datastore p99", 6},
		{"error ratio", 2}, {"throttled 429", 5}, {"in flight", 4},
	}},
	{collectors.Scheduler, []line{
		{"pending pods", 1}, {"queue active", 5}, {"queue backoff", 6}, {"queue unschedulable", 5}, {"scheduled", 6}, {"attempt p99", 6},
	}},
	{collectors.Controllers, []line{{"queued", 1}}},
}

// The columns have fixed widths, so that they do not move when a value changes.
const (
	labelWidth       = 23
	valueWidth       = 9
	minColumnWidth   = 16
	maxColumnWidth   = 40
	recommendedWidth = 13
	gutterWidth      = 2
)

// numbers writes the tables, with all lines up to a rank.
func (b *Board) numbers(v View, most int) []string {
	s := v.screen()
	for _, t := range tables {
		s.Table(b.table(v, t.component, slices.DeleteFunc(slices.Clone(t.lines), func(l line) bool { return l.rank > most })))
		if t.component == collectors.Etcd && most > 1 && b.leaderChanges.isKnown {
			s.Raw(term.Fit(b.leaderChanges.line(), v.Columns))
		}
		if most == spacious {
			s.Gap()
		}
	}
	s.Table(b.leases(v))
	if most > 3 && len(s.Lines()) > 0 {
		return append(s.Lines(), "")
	}
	return s.Lines()
}

// leaderChanges counts those of etcd. One look is too short to show any.
type leaderChanges struct {
	isKnown        bool
	watched, total float64
}

func (l *leaderChanges) add(v vitals.Vital) {
	switch {
	case v.Name != "leader changes":
	case v.Basis == checks.OverLifetime:
		l.isKnown, l.total = true, v.Value
	default:
		l.watched += v.Value
	}
}

func (l leaderChanges) line() string {
	return term.Pad("  leader changes", labelWidth+gutterWidth) + fmt.Sprintf("%.0f while watching, %.0f since etcd started", l.watched, l.total)
}

// table has a column for each instance of a component, or for the leader of one whose standbys do no work.
func (b *Board) table(v View, c collectors.Component, lines []line) layout.Table {
	ss := b.component(c)
	title, names, leader := vitalsview.Title(c), b.names(ss), leaderOf(ss)
	if isElected(c) || len(names) == 0 {
		names = []string{leader}
	}
	room := v.Columns - labelWidth
	if fit := max(1, room/minColumnWidth); len(names) > fit && v.Rows > 0 {
		title, names = fmt.Sprintf("%s (%d of %d)", title, fit, len(names)), names[:fit]
	}
	hasBars := b.looks > 1 || v.Rows > 0
	showsLimits := !isElected(c) && (!hasBars || room-recommendedWidth >= len(names)*minColumnWidth)
	if showsLimits {
		room -= recommendedWidth
	}
	width := max(minColumnWidth, min(maxColumnWidth, room/len(names))) - gutterWidth

	t := layout.Table{Title: term.Pad(title, labelWidth)}
	for _, name := range names {
		heading, role := term.Clean(cmp.Or(name, "value")), ""
		if name == leader && name != "" {
			role = " (leader)"
		}
		if v.Rows > 0 {
			t.Headings = append(t.Headings, term.Pad(term.Fit(heading, width-len(role))+role, width))
		} else {
			t.Headings = append(t.Headings, heading+role)
		}
	}
	if showsLimits {
		t.Headings = append(t.Headings, "recommended")
	}
	for _, l := range lines {
		cells := slices.Repeat(layout.Cells(vitalsview.Absent), len(names))
		var row []vitals.Vital
		for _, s := range ss {
			column := slices.Index(names, cmp.Or(s.Target.Name, names[0]))
			if s.Name == l.name && s.Of == "" && column >= 0 {
				row, cells[column] = append(row, s.Vital), b.cell(v, s, width, highest(ss, l.name))
			}
		}
		if showsLimits {
			cells = append(cells, layout.Cell{Text: vitalsview.Recommendation(row...)})
		}
		if len(row) > 0 {
			t.Rows = append(t.Rows, append(layout.Cells(vitalsview.Label(row[0])), cells...))
		}
	}
	return t
}

func isElected(c collectors.Component) bool {
	return c == collectors.Scheduler || c == collectors.Controllers
}

// leaderOf returns the instance that was last seen to lead, or "".
func leaderOf(ss []*series) (name string) {
	var latest time.Time
	for _, s := range ss {
		switch {
		case s.Name == "leader":
			return s.Text
		case isElected(s.Component) && s.Target.Name != "" && !s.at.Before(latest):
			name, latest = s.Target.Name, s.at
		}
	}
	return name
}

// cell writes a number and what it was before, or how old it is.
func (b *Board) cell(v View, s *series, width int, top float64) layout.Cell {
	cell := vitalsview.Cell(s.Vital)
	switch {
	case s.idle:
		return layout.Cell{Text: vitalsview.Absent}
	case s.at.Before(b.looked):
		return layout.Cell{Text: term.Fit(cell.Text+" "+checks.Span(v.Now.Sub(s.at))+" old", width), Tone: layout.Faint}
	case b.looks > 1:
		cell.Text = term.Pad(cell.Text+" ", valueWidth)
		cell.Text += b.spark(s, max(0, width-term.Columns(cell.Text)), top)
	}
	return cell
}

// steps are the heights of a bar.
var steps = []rune("▁▂▃▄▅▆▇█")

// spark draws the latest looks of a number, the newest right. A look that did not
// have it leaves a hole.
func (b *Board) spark(s *series, width int, top float64) string {
	out := make([]rune, min(width, b.looks))
	for i := range out {
		out[i] = ' '
	}
	for _, p := range s.past {
		i := len(out) - 1 - (b.looks - p.look)
		if i < 0 {
			continue
		}
		n := 0
		if top > 0 && p.value > 0 {
			n = min(len(steps)-1, int(p.value/top*float64(len(steps)-1)+0.5))
		}
		out[i] = steps[n]
	}
	return string(out)
}

// highest is the top of the scale that all of a name share: their threshold, or
// else twice their peak, so that only a number at its threshold fills a bar.
func highest(ss []*series, name string) float64 {
	top := 0.0
	for _, s := range ss {
		if s.Name == name && s.Of == "" {
			if s.Threshold > 0 {
				return s.Threshold
			}
			for _, p := range s.past {
				top = max(top, 2*p.value)
			}
		}
	}
	return top
}

// leases says who holds each, and how long that lasts unless it is renewed.
func (b *Board) leases(v View) layout.Table {
	t := layout.Table{Title: vitalsview.Title(collectors.Leases), Headings: []string{"holder", "validity"}}
	for _, s := range b.component(collectors.Leases) {
		t.Rows = append(t.Rows, append(layout.Cells(vitalsview.LeaseName(s.Vital), term.Fit(term.Clean(s.Text), v.Columns/3)), countdown(v, s)))
	}
	return t
}

func countdown(v View, s *series) layout.Cell {
	since := time.Duration(s.Value*float64(time.Second)) + v.Now.Sub(s.at)
	all := time.Duration(s.Limit * float64(time.Second))
	if all <= 0 {
		return layout.Cell{Text: "renewed " + checks.Span(since) + " ago"}
	}
	left := all - since
	switch {
	case s.Value >= s.Limit:
		return layout.Cell{Text: "expired " + checks.Span(since-all) + " ago", Tone: layout.Critical}
	case left <= 0: // it may well have been renewed; nobody looked
		return layout.Cell{Text: "not seen for " + checks.Span(since), Tone: layout.Unknown}
	}
	return layout.Cell{Text: checks.Span(left) + " left"}
}

func (b *Board) component(c collectors.Component) []*series {
	var out []*series
	for _, s := range b.series {
		if s.Component == c {
			out = append(out, s)
		}
	}
	return out
}
