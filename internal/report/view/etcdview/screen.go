package etcdview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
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
	var remedies []string
	for i, g := range gaps {
		if remedy := layout.Capitalize(g.Remedy); !slices.Contains(remedies, remedy) {
			remedies = append(remedies, remedy)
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
		slices.Sort(names)
		s.Row(label, fmt.Sprintf("Could not get %s from %s.", g.What, strings.Join(slices.Compact(names), ", ")))
		s.Hang(s.Label("")+"  ", layout.Plain, cmp.Or(g.Detail, string(g.Reason)))
		label = ""
	}
	s.Row("Try", remedies...)
}

// resembles ignores the request at the start of a detail, which has the member's address.
func (g Gap) resembles(other Gap) bool {
	failure := func(g Gap) string {
		_, rest, _ := strings.Cut(g.Detail, ": ")
		return cmp.Or(rest, g.Detail)
	}
	return g.What == other.What && g.Reason == other.Reason && (g.Reason == collectors.NotAsked || failure(g) == failure(other))
}
