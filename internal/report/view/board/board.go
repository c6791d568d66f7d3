// Package board keeps what a control plane did over the last minutes, and draws
// it for ktriage top. It knows no clock and no terminal: who shows it says what
// time it is, and how much room there is.
package board

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// A Board is all that was seen so far.
type Board struct {
	leaderChanges leaderChanges

	series  []*series
	looked  time.Time // when the latest numbers came
	looks   int
	verdict *report.Report   // the latest; nil until there is one
	answer  answer.Statement // of the verdict
	judged  time.Time
	first   time.Time // of the first verdict
	known   map[string]time.Time
	ended   []ended
}

// New makes an empty Board.
func New() *Board { return &Board{known: map[string]time.Time{}} }

// A series is one number over time.
type series struct {
	vitals.Vital // the latest
	at           time.Time
	idle         bool    // there was nothing to measure then
	past         []point // oldest first
}

type point struct {
	look  int
	value float64
}

// kept is how many points a sparkline can have.
const kept = 120

// Saw adds the numbers of one look.
func (b *Board) Saw(at time.Time, vs []vitals.Vital) {
	b.looked = at
	b.looks++
	for _, v := range vs {
		b.leaderChanges.add(v)
		s := b.of(v)
		if v.Basis == checks.OverLifetime { // it says nothing about now, but that there was nothing to measure
			if s != nil && s.at.Before(at) {
				s.at, s.idle = at, true
			}
			continue
		}
		if s == nil {
			s = &series{}
			b.series = append(b.series, s)
		}
		s.Vital, s.at, s.idle = v, at, false
		s.past = append(s.past, point{b.looks, v.Value})
		s.past = s.past[max(0, len(s.past)-kept):]
	}
	b.series = slices.DeleteFunc(b.series, func(s *series) bool { return at.Sub(s.at) > forgotten })
}

// HasNumbers reports whether any metric is on the board.
func (b *Board) HasNumbers() bool { return len(b.series) > 0 }

// Looked is when the latest numbers came.
func (b *Board) Looked() time.Time { return b.looked }

// forgotten is after how long a number that did not come again is taken away: the
// node may have been replaced. Until then its age is shown.
const forgotten = 10 * time.Minute

func (b *Board) of(v vitals.Vital) *series {
	i := slices.IndexFunc(b.series, func(s *series) bool {
		return s.Component == v.Component && s.Target.Is(v.Target) && s.Name == v.Name && s.Of == v.Of
	})
	if i < 0 {
		return nil
	}
	return b.series[i]
}

// Turns reports whether somebody of whom the look before had numbers gave none in
// the latest, and whether somebody gives some again: both are reasons to judge.
func (b *Board) Turns() (silent, back bool) {
	now, before := map[string]bool{}, map[string]bool{}
	for _, s := range b.series {
		for _, p := range s.past[max(0, len(s.past)-2):] {
			switch t := s.Target.String(); p.look {
			case b.looks:
				now[t] = true
			case b.looks - 1:
				before[t] = true
			}
		}
	}
	for t := range before {
		silent = silent || !now[t]
	}
	for t := range now {
		back = back || !before[t]
	}
	return silent, back
}

// ended is a problem of an earlier verdict that the latest does not tell.
type ended struct {
	report.Problem
	at   time.Time
	seen bool // that it is gone; else nobody can say
}

// Judge takes a new verdict.
func (b *Board) Judge(at time.Time, r *report.Report) {
	before := b.verdict
	b.verdict, b.answer, b.judged = r, answer.Of(r, answer.Brief).Statement, at
	if before == nil {
		b.first = at
	}
	now := map[string]time.Time{}
	for _, p := range r.Problems {
		k := keyOf(p)
		now[k] = at
		if t, ok := b.known[k]; ok {
			now[k] = t
		}
		b.ended = slices.DeleteFunc(b.ended, func(e ended) bool { return keyOf(e.Problem) == k })
	}
	b.known = now
	b.ended = slices.DeleteFunc(b.ended, func(e ended) bool { return at.Sub(e.at) > told })
	if before == nil {
		return
	}
	for _, p := range before.Problems {
		if _, ok := now[keyOf(p)]; ok {
			continue
		}
		if seen, over := isOver(p, r); over {
			b.ended = append(b.ended, ended{p, at, seen})
		}
	}
}

// told is for how long it is told that a problem is gone.
const told = 3 * time.Minute

// keyOf says which problem it is, wherever it is worst just now.
func keyOf(p report.Problem) string { return string(p.Check) + " " + string(p.Target.Component) }

// isOver reports whether a problem that is told no more is trouble no more, and
// whether that was seen. One that another explains now is not over.
func isOver(p report.Problem, r *report.Report) (seen, over bool) {
	all, unknown := 0, false
	for _, f := range r.Findings {
		if f.Check != p.Check {
			continue
		}
		if f.Status.Bad() {
			return false, false
		}
		all++
		if f.Target.Is(p.Target) {
			return f.Status != checks.Unknown, true
		}
		unknown = unknown || f.Status == checks.Unknown
	}
	return all > 0 && !unknown, true
}

// The states of a problem that is no longer reported.
const (
	resolved  = "resolved"
	unchecked = "unchecked"
)

// An Item is a line below the numbers, which can be opened.
type Item struct {
	Key     string // stays the same as long as it is about the same
	Status  string
	Text    string
	When    string          // how long it has been so, or how long ago it ended
	Problem *report.Problem // nil for what is not known
	Lack    *report.Lack
}

// Items lists the problems, what is not known, and what has ended lately.
func (b *Board) Items(now time.Time) []Item {
	if b.verdict == nil {
		return nil
	}
	var out []Item
	for i := range b.verdict.Problems {
		p := &b.verdict.Problems[i]
		since := b.known[keyOf(*p)]
		when := checks.Span(now.Sub(since))
		switch {
		case now.Sub(since) < time.Second:
			when = "new"
			if since.Equal(b.first) {
				when = ""
			}
		case since.Equal(b.first):
			when = ">" + when // it was there when ktriage began to look
		}
		out = append(out, Item{Key: keyOf(*p), Status: strings.ToUpper(p.Status.String()), Text: p.Headline(), When: when, Problem: p})
	}
	for _, l := range b.verdict.Lacks() {
		out = append(out, Item{Key: "unknown " + string(l.Reason) + l.Detail, Status: "UNKNOWN", Text: "Not checked: " + l.Detail, Lack: &l})
	}
	for i := range b.ended {
		e := &b.ended[len(b.ended)-1-i]
		status := resolved
		if !e.seen {
			status = unchecked // it cannot be judged any more, and may still be there
		}
		out = append(out, Item{Key: "ended " + keyOf(e.Problem), Status: status, Text: e.Headline(), When: checks.Span(now.Sub(e.at)) + " ago", Problem: &e.Problem})
	}
	for i := range out { // one rule can have two problems
		if n := slices.IndexFunc(out, func(x Item) bool { return x.Key == out[i].Key }); n < i {
			out[i].Key += fmt.Sprintf(" #%d", i)
		}
	}
	return out
}

// find returns the place of an item, or the nearest there is.
func find(items []Item, key string, place int) int {
	if i := slices.IndexFunc(items, func(x Item) bool { return x.Key == key }); i >= 0 {
		return i
	}
	return max(0, min(place, len(items)-1))
}

// names lists the targets of a component that have a name, in the order of the
// cluster.
func (b *Board) names(ss []*series) []string {
	var out []string
	for _, s := range ss {
		if s.Target.Name != "" && !slices.Contains(out, s.Target.Name) {
			out = append(out, s.Target.Name)
		}
	}
	slices.SortFunc(out, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return out
}
