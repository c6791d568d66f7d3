package term

import (
	"slices"
	"strings"
)

const gutter = "  "

// A Table is rows of equal length, the header first. Cells must be Clean; they
// may have colour codes.
type Table [][]string

func (t Table) widths() []int {
	widths := make([]int, len(t[0]))
	for _, row := range t {
		for i, cell := range row {
			widths[i] = max(widths[i], Columns(cell))
		}
	}
	return widths
}

// Lines aligns the columns, the listed ones to the right. Empty columns take no space.
func (t Table) Lines(right ...int) []string {
	var lines []string
	widths := t.widths()
	for _, row := range t {
		var cells []string
		for i, cell := range row {
			switch {
			case widths[i] == 0:
			case slices.Contains(right, i):
				cells = append(cells, Pad("", widths[i]-Columns(cell))+cell)
			default:
				cells = append(cells, Pad(cell, widths[i]))
			}
		}
		lines = append(lines, strings.TrimRight(strings.Join(cells, gutter), " "))
	}
	return lines
}

// Split divides the table into tables that fit the width. Each repeats the first
// column, and leaves out the rows in which all its other cells are blank.
func (t Table) Split(width int, blank string) []Table {
	var parts []Table
	widths := t.widths()
	for from, to := 1, 1; from < len(widths); from = to {
		for room := width - widths[0]; to < len(widths); to++ {
			if room -= len(gutter) + widths[to]; room < 0 && to > from {
				break
			}
		}
		var part Table
		for n, row := range t {
			if n == 0 || slices.ContainsFunc(row[from:to], func(cell string) bool { return cell != blank }) {
				part = append(part, append([]string{Pad(row[0], widths[0])}, row[from:to]...))
			}
		}
		parts = append(parts, part)
	}
	return parts
}
