package etcdview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/ui/term"
)

// width is how many columns a text has that is not asked to be wide.
const width = 80

// A table is rows of cells with a title each. A column whose title ends in ">"
// is aligned to the right, without it.
type table struct {
	titles []string
	rows   [][]string
}

func (t *table) add(cells ...string) {
	for i, c := range cells {
		cells[i] = term.Clean(c)
	}
	t.rows = append(t.rows, cells)
}

// rowwise writes a line a row.
func (t *table) rowwise(b *strings.Builder) {
	var right []int
	header := make([]string, len(t.titles))
	for i, title := range t.titles {
		title, isNumber := strings.CutSuffix(title, ">")
		if isNumber {
			right = append(right, i)
		}
		if slices.ContainsFunc(t.rows, func(r []string) bool { return i < len(r) && r[i] != "" }) {
			header[i] = title
		}
	}
	fmt.Fprintln(b, strings.Join(append(term.Table{header}, t.rows...).Lines(right...), "\n"))
}

// columnwise writes a column a row, as many as fit beside each other, and the
// others below. Titles of which no cell says anything are left out.
func (t *table) columnwise(b *strings.Builder) {
	turned := make(term.Table, len(t.titles))
	for i, title := range t.titles {
		turned[i] = []string{title}
		for _, r := range t.rows {
			turned[i] = append(turned[i], r[i])
		}
	}
	for n, part := range turned.Split(width, "") {
		if n > 0 {
			b.WriteString("\n")
		}
		fmt.Fprintln(b, strings.Join(part.Lines(), "\n"))
	}
}

// said writes a paragraph: its first line with one indent, the others with
// another.
func said(b *strings.Builder, first, later, format string, a ...any) {
	for i, l := range term.Wrap(term.Clean(fmt.Sprintf(format, a...)), width-len(later)) {
		if i == 0 {
			b.WriteString(first)
		} else {
			b.WriteString(later)
		}
		b.WriteString(l + "\n")
	}
}

// Clean writes a text out of a cluster so that a terminal takes it for text.
func Clean(s string) string { return term.Clean(s) }
