package layout

import (
	"slices"

	"github.com/ktriage/ktriage/internal/ui/term"
)

// A Cell is one value of a table.
type Cell struct {
	Text string
	Tone Tone
}

// Cells returns plain cells.
func Cells(texts ...string) (cells []Cell) {
	for _, text := range texts {
		cells = append(cells, Cell{Text: text})
	}
	return cells
}

// A Table has its title above the first column, and indented rows. A row may leave out its last cells.
type Table struct {
	Title string
	// Headings are those of the columns after the first. Without them, the title is a line of its own.
	Headings []string
	Rows     [][]Cell
	// Right lists the columns that are aligned to the right. The first is 0.
	Right []int
	// Prose says that the last column holds sentences, which are wrapped.
	Prose bool
}

// Add appends a row of plain cells.
func (t *Table) Add(texts ...string) { t.Rows = append(t.Rows, Cells(texts...)) }

const (
	gutter = "  "
	// minProseWidth is the narrowest column in which a sentence is legible. With less room, it goes below its row.
	minProseWidth = 24
)

// Table adds a table, unless it has no rows. One that is too wide continues below with its first column repeated. No value is cut.
func (s *Screen) Table(t Table) {
	if len(t.Rows) == 0 {
		return
	}
	if len(t.Headings) == 0 && t.Title != "" {
		s.Text(Strong, t.Title)
	}
	rows, widths := t.grid()
	for i, columns := range t.parts(widths, s.width()) {
		if i > 0 {
			s.Gap()
		}
		for _, row := range rows {
			hasValue := slices.ContainsFunc(columns[1:], func(column int) bool { return row[column].Text != "" })
			if i == 0 || hasValue {
				s.tableRow(t, row, columns, widths)
			}
		}
	}
}

// grid returns the heading and the rows, all of the same length, and the width of each column.
func (t Table) grid() (rows [][]Cell, widths []int) {
	count := 1 + len(t.Headings)
	for _, row := range t.Rows {
		count = max(count, len(row))
	}
	if len(t.Headings) > 0 {
		heading := make([]Cell, count)
		for i, text := range slices.Concat([]string{t.Title}, t.Headings) {
			heading[i] = Cell{text, Strong}
		}
		rows = append(rows, heading)
	}
	for _, cells := range t.Rows {
		row := make([]Cell, count)
		copy(row, cells)
		row[0].Text = gutter + row[0].Text
		rows = append(rows, row)
	}
	widths = make([]int, count)
	for _, row := range rows {
		for i, cell := range row {
			width := term.Columns(term.Clean(cell.Text))
			if t.Prose && i < count-1 && isLastFilled(row, i) { // it runs on into the empty columns
				width = min(width, 1)
			}
			widths[i] = max(widths[i], width)
		}
	}
	return rows, widths
}

// parts groups the columns that are not empty so that each group fits a width. Each starts with column 0.
func (t Table) parts(widths []int, width int) (parts [][]int) {
	part, used := []int{0}, widths[0]
	for column := 1; column < len(widths); column++ {
		if widths[column] == 0 {
			continue
		}
		needed, wraps := len(gutter)+widths[column], t.Prose && column == len(widths)-1
		if used+needed > width && len(part) > 1 && !wraps {
			parts, part, used = append(parts, part), []int{0}, widths[0]
		}
		part, used = append(part, column), used+needed
	}
	return append(parts, part)
}

func (s *Screen) tableRow(t Table, row []Cell, columns, widths []int) {
	var line string
	for _, column := range columns {
		cell, room := row[column], s.width()-term.Columns(line)
		text := s.Paint(cell.Tone, cell.Text)
		if t.Prose && isLastFilled(row, column) && term.Columns(text) > max(room, 0) {
			if room < minProseWidth {
				s.Raw(line)
				line = gutter + gutter
			}
			s.Hang(line, cell.Tone, cell.Text)
			return
		}
		if slices.Contains(t.Right, column) {
			line += term.Pad("", widths[column]-term.Columns(text)) + text + gutter
		} else {
			line += term.Pad(text, widths[column]) + gutter
		}
	}
	s.Raw(line)
}

func isLastFilled(row []Cell, column int) bool {
	return !slices.ContainsFunc(row[column+1:], func(c Cell) bool { return c.Text != "" })
}
