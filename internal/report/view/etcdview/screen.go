package etcdview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// unknown stands in a cell for what could not be read; the reason is below
// the table. untold stands for what this version of etcd does not report.
const (
	unknown = "?"
	untold  = "n/a"
)

// addTable adds a table after an empty line. A wide one is never divided.
func addTable(s *layout.Screen, t layout.Table, wide bool) {
	const unlimited = 1 << 20
	width := s.Width
	if wide {
		s.Width = unlimited
	}
	s.Gap()
	s.Table(t)
	s.Width = width
}

// transposed turns the rows of a table into columns, and leaves out those that have no value.
func transposed(t layout.Table) layout.Table {
	turned := layout.Table{Title: t.Title}
	for _, row := range t.Rows {
		turned.Headings = append(turned.Headings, row[0].Text)
	}
	for i, heading := range t.Headings {
		cells := layout.Cells(heading)
		for _, row := range t.Rows {
			cells = append(cells, row[i+1])
		}
		if slices.ContainsFunc(cells[1:], func(c layout.Cell) bool { return c.Text != "" }) {
			turned.Rows = append(turned.Rows, cells)
		}
	}
	return turned
}

func withoutEmptyColumns(t layout.Table) layout.Table { return transposed(transposed(t)) }

func addSource(s *layout.Screen, source string, at time.Time) {
	if source != "live" {
		s.Row("Source", source+", as of "+at.Format(time.RFC3339))
	}
}

// addGaps says what could not be read. Members that failed in the same way share a sentence.
func addGaps(s *layout.Screen, gaps []Gap) {
	s.Gap()
	label := "Unknown"
	gaps = byMember(gaps)
	var remedies []answer.Line
	for i, g := range gaps {
		if g.Remedy != "" && !slices.ContainsFunc(gaps[:i], func(other Gap) bool { return other.Remedy == g.Remedy }) {
			remedies = append(remedies, answer.OfHint(g.Remedy))
		}
		if slices.ContainsFunc(gaps[:i], g.resembles) {
			continue
		}
		var names []string
		for _, other := range gaps {
			if g.resembles(other) {
				names = append(names, other.Of)
			}
		}
		s.Row(label, fmt.Sprintf("Could not get %s from %s.", g.What, phrase.And(slices.Compact(names))))
		s.Hang(s.Label("")+"  ", layout.Plain, layout.Sentence(part.Reason(cmp.Or(g.Detail, string(g.Reason)))))
		label = ""
	}
	part.Row(s, "Try", remedies...)
}

// byMember sorts the gaps that lack the same thing by name, and otherwise keeps their order.
func byMember(gaps []Gap) []Gap {
	first := func(g Gap) int { return slices.IndexFunc(gaps, func(other Gap) bool { return other.What == g.What }) }
	return slices.SortedStableFunc(slices.Values(gaps), func(a, b Gap) int { return cmp.Or(first(a)-first(b), cmp.Compare(a.Of, b.Of)) })
}

// resembles ignores the request at the start of a detail, which has the member's address.
func (g Gap) resembles(other Gap) bool {
	failure := func(g Gap) string {
		_, rest, _ := strings.Cut(g.Detail, ": ")
		return cmp.Or(rest, g.Detail)
	}
	return g.What == other.What && g.Reason == other.Reason && (g.Reason == collectors.NotAsked || failure(g) == failure(other))
}
