package board

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A line is a number that has one, what it is called there, and how early it is
// left out where there is little room: 3 first.
type line struct {
	component   collectors.Component
	name, label string
	rank        int
}

// lines are the numbers that tell most of how a control plane does.
var lines = []line{
	{collectors.Etcd, "fsync p99", "fsync p99", 1},
	{collectors.Etcd, "commit p99", "commit p99", 2},
	{collectors.Etcd, "peer rtt p99", "peer rtt p99", 3},
	{collectors.Etcd, "db size", "db size", 2},
	{collectors.Etcd, "pending", "pending", 3},
	{collectors.Etcd, "apply lag", "apply lag", 3},
	{collectors.APIServer, "qps", "requests", 1},
	{collectors.APIServer, "write p99", "write p99", 1},
	{collectors.APIServer, "read p99", "read p99", 2},
	{collectors.APIServer, "list p99", "list p99", 3},
	{collectors.APIServer, "etcd p99", "etcd p99", 3},
	{collectors.APIServer, "datastore p99", "datastore p99", 3},
	{collectors.APIServer, "error ratio", "errors 5xx", 2},
	{collectors.APIServer, "throttled 429", "rejected 429", 3},
	{collectors.APIServer, "in flight", "in flight", 2},
	{collectors.Scheduler, "pending pods", "pending pods", 1},
	{collectors.Scheduler, "queue active", "active", 2},
	{collectors.Scheduler, "queue backoff", "backoff", 2},
	{collectors.Scheduler, "queue unschedulable", "unschedulable", 2},
	{collectors.Scheduler, "scheduled", "scheduled", 3},
	{collectors.Scheduler, "attempt p99", "attempt p99", 3},
	{collectors.Controllers, "queued", "queued", 1},
}

// labelWidth is the column in which the numbers begin.
const labelWidth = 14

// numbers writes the tables, with all lines up to a rank.
func (b *Board) numbers(v View, most int) []string {
	var out []string
	for _, c := range []collectors.Component{collectors.Etcd, collectors.APIServer} {
		out = append(out, b.table(v, c, most)...)
	}
	for _, c := range []collectors.Component{collectors.Scheduler, collectors.Controllers} {
		out = append(out, b.row(v, c, most)...)
	}
	out = append(out, b.leases(v)...)
	if most > 1 && len(out) > 0 {
		out = append(out, "")
	}
	return out
}

// table has a column for each instance of a component.
func (b *Board) table(v View, c collectors.Component, most int) []string {
	ss := b.component(c)
	names := b.names(ss)
	if len(names) == 0 {
		return nil
	}
	// What does not fit is said, not hidden: nine API servers have no room beside
	// each other.
	const least = 14
	left := 0
	if fit := max(1, (v.Columns-labelWidth)/least); len(names) > fit {
		left = len(names) - fit
		names = names[:fit]
	}
	width := min(40, (v.Columns-labelWidth)/len(names))
	leader := ""
	for _, s := range ss {
		if s.Name == "leader" && s.Text != "" {
			leader = s.Text
		}
	}
	head := v.paint(bold, term.Pad(string(c), labelWidth))
	for _, n := range names {
		mark := ""
		if n == leader {
			mark = " leader"
		}
		head += term.Pad(v.paint(bold, term.Fit(term.Clean(n), width-1-len(mark)))+mark, width)
	}
	if left > 0 {
		head = strings.TrimRight(head, " ") + fmt.Sprintf(" +%d", left)
	}
	out := []string{strings.TrimRight(head, " ")}
	for _, l := range lines {
		if l.component != c || l.rank > most {
			continue
		}
		cells := map[string]*series{}
		number := 7 // columns: the bars of a line begin below each other
		for _, s := range ss {
			if s.Name == l.name && s.Of == "" && slices.Contains(names, s.Target.Name) {
				cells[s.Target.Name] = s
				number = max(number, term.Columns(word(ss, s)))
			}
		}
		if len(cells) == 0 {
			continue
		}
		row, top := term.Pad(" "+l.label, labelWidth), highest(ss, l.name)
		for _, n := range names {
			if s := cells[n]; s != nil && !s.idle {
				row += term.Pad(b.cell(v, s, word(ss, s), number, width-1, top), width)
			} else {
				row += term.Pad("-", width)
			}
		}
		out = append(out, strings.TrimRight(row, " "))
	}
	return out
}

// word writes a number: of a database also how much of its quota it is.
func word(ss []*series, s *series) string {
	out := term.Clean(strings.TrimSuffix(s.String(), " (in window)"))
	if s.Name == "db size" {
		for _, q := range ss {
			if q.Name == "db quota" && q.Target.Is(s.Target) && q.Value > 0 {
				out += " " + checks.Percent(s.Value/q.Value)
			}
		}
	}
	return out
}

// cell writes a number and what it was before, or how old it is.
func (b *Board) cell(v View, s *series, word string, number, width int, top float64) string {
	if s.at.Before(b.looked) {
		return v.paint(faint, term.Fit(word+" "+checks.Span(v.Now.Sub(s.at))+" old", width))
	}
	room := width - number - 1
	if room < 3 {
		return term.Fit(word, width)
	}
	return term.Pad(word, number) + " " + v.paint(b.colour(s), b.spark(s, room, top))
}

// colour is that of the status which the number's check last gave its target.
func (b *Board) colour(s *series) string {
	if b.verdict == nil {
		return blue
	}
	return paintOf(strings.ToUpper(b.verdict.StatusOf(s.Check(), s.Target).String()))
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

// row writes the numbers of a component of which one leads: the first of them
// with what it was before.
func (b *Board) row(v View, c collectors.Component, most int) []string {
	ss := b.component(c)
	out, who := "", ""
	for _, l := range lines {
		if l.component != c || l.rank > most {
			continue
		}
		i := -1
		for j, s := range ss { // the latest: another may lead by now
			if s.Name == l.name && s.Of == "" && !s.idle && (i < 0 || s.at.After(ss[i].at)) {
				i = j
			}
		}
		if i < 0 {
			continue
		}
		s := ss[i]
		if s.Target.Name != "" {
			who = term.Clean(s.Target.Name)
		}
		word := term.Clean(l.label + " " + strings.TrimSuffix(s.String(), " (in window)"))
		switch {
		case s.at.Before(b.looked):
			word += " " + checks.Span(v.Now.Sub(s.at)) + " old"
		case out == "":
			word += " " + v.paint(blue, b.spark(s, 12, highest(ss, s.Name)))
		}
		if out != "" {
			word = " · " + word
		}
		if labelWidth+term.Columns(out)+term.Columns(word) <= v.Columns {
			out += word
		}
	}
	if out == "" {
		return nil
	}
	if who != "" && labelWidth+term.Columns(out)+len(who)+10 <= v.Columns {
		out += " · " + who + " leader"
	}
	return []string{v.paint(bold, term.Pad(string(c), labelWidth)) + out}
}

// leases writes a line each: who holds it, and how long that lasts unless it is
// renewed.
func (b *Board) leases(v View) []string {
	var out []string
	label := v.paint(bold, term.Pad(string(collectors.Leases), labelWidth))
	for _, s := range b.component(collectors.Leases) {
		name := s.Target.Name[strings.LastIndexByte(s.Target.Name, '/')+1:]
		line := label + term.Pad(term.Fit(term.Clean(name), 27), 28) + term.Pad(term.Fit(term.Clean(s.Text), 15), 16)
		out = append(out, line+b.countdown(v, s))
		label = strings.Repeat(" ", labelWidth)
	}
	return out
}

func (b *Board) countdown(v View, s *series) string {
	since := time.Duration(s.Value*float64(time.Second)) + v.Now.Sub(s.at)
	all := time.Duration(s.Limit * float64(time.Second))
	if all <= 0 {
		return "renewed " + checks.Span(since) + " ago"
	}
	left := all - since
	switch {
	case s.Value >= s.Limit:
		return v.paint(red, "expired "+checks.Span(since-all)+" ago")
	case left <= 0: // it may well have been renewed; nobody looked
		return v.paint(magenta, "not seen for "+checks.Span(since))
	}
	const width = 10
	n := min(width, int(left*width/all)+1)
	return v.paint(blue, strings.Repeat("█", n)) + strings.Repeat("░", width-n) + " " + checks.Span(left) + " left"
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
