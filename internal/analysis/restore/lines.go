package restore

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/lcs"
)

// A row is a line of the present file beside the same line of the copy. One of them is empty if only the other file has the line.
type row struct {
	present, copied string
	hunk            int // the same for adjacent rows that differ, and 0 for an unchanged row
}

func (r row) isAdded() bool   { return r.copied == "" }
func (r row) isMissing() bool { return r.present == "" }

// A comparison has all lines of both files, in order.
type comparison []row

// A selection has the indexes of the rows that are taken back.
type selection []int

// maxLines bounds the quadratic comparison. containerd's complete default configuration has about 300 lines.
const maxLines = 3000

func splitLines(text []byte) (lines []string) {
	for line := range strings.Lines(string(text)) {
		lines = append(lines, strings.TrimSuffix(line, "\n")+"\n")
	}
	return lines
}

// compare aligns two files by their longest common subsequence.
func compare(present, copied []string) (rows comparison) {
	var firstAdded, firstMissing int
	for _, m := range lcs.Matches(present, copied) {
		rows = rows.withHunk(present[firstAdded:m.First], copied[firstMissing:m.Second])
		rows = append(rows, row{present: present[m.First], copied: copied[m.Second]})
		firstAdded = m.First + 1
		firstMissing = m.Second + 1
	}
	return rows.withHunk(present[firstAdded:], copied[firstMissing:])
}

// withHunk appends lines that differ. Two lines with the same key share a row.
func (c comparison) withHunk(added, missing []string) comparison {
	hunk := len(c) + 1
	appendUnpaired := func(added, missing []string) {
		for _, line := range added {
			c = append(c, row{present: line, hunk: hunk})
		}
		for _, line := range missing {
			c = append(c, row{copied: line, hunk: hunk})
		}
	}
	var unpaired []string
	for _, line := range missing {
		i := counterpart(line, added)
		if i < 0 {
			unpaired = append(unpaired, line)
			continue
		}
		appendUnpaired(added[:i], unpaired)
		c = append(c, row{present: added[i], copied: line, hunk: hunk})
		added = added[i+1:]
		unpaired = nil
	}
	appendUnpaired(added, unpaired)
	return c
}

var word = lazyregexp.New(`\w[\w./-]*`)

// counterpart returns the candidate that has a line's key and the longest common prefix with it, or -1.
func counterpart(line string, candidates []string) int {
	key := word().FindString(line)
	best, longest := -1, -1
	for i, candidate := range candidates {
		n := 0
		for n < min(len(line), len(candidate)) && line[n] == candidate[n] {
			n++
		}
		if word().FindString(candidate) == key && n > longest {
			best, longest = i, n
		}
	}
	return best
}

func (c comparison) where(matches func(row) bool) (rows selection) {
	for i, r := range c {
		if r.hunk != 0 && matches(r) {
			rows = append(rows, i)
		}
	}
	return rows
}

func (c comparison) missingIn(hunk int) selection {
	return c.where(func(r row) bool { return r.hunk == hunk && r.isMissing() })
}

// missingEnd returns the last lines of the copy, if the present file ends before them.
func (c comparison) missingEnd() (rows selection) {
	for i := len(c) - 1; i >= 0 && c[i].isMissing(); i-- {
		rows = append(rows, i)
	}
	return rows
}

var (
	blockStart  = lazyregexp.New(`^\s*(- +\w+:.*|.*[:{\[]|\w+)\s*$`)
	tableHeader = lazyregexp.New(`^\s*\[`)
)

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }

func isComment(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#'
}

// encloses reports whether a later line belongs to the block that a line begins.
func encloses(first, later string) bool {
	if tableHeader().MatchString(first) {
		return !tableHeader().MatchString(later)
	}
	isItem := func(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "- ") }
	isOwnItem := indentOf(later) == indentOf(first) && isItem(later) && !isItem(first)
	return blockStart().MatchString(first) && (indentOf(later) > indentOf(first) || isOwnItem || isComment(later))
}

// differences returns each difference that can be taken back by itself. That is a changed line, adjacent missing lines, or an
// added line with its block and with the lines that it has replaced.
func (c comparison) differences() (all []selection) {
	for i, r := range c {
		missing := c.missingIn(r.hunk)
		switch {
		case r.hunk == 0:
		case r.isMissing():
			if missing[0] == i {
				all = append(all, missing)
			}
		case !r.isAdded():
			all = append(all, selection{i})
		case !isComment(r.present):
			block := selection{i}
			for j := i + 1; j < len(c) && c[j].isAdded() && encloses(r.present, c[j].present); j++ {
				block = append(block, j)
			}
			all = append(all, append(block, missing...))
		}
	}
	return all
}

// takeBack returns the present file with the copy's version of some rows.
func (c comparison) takeBack(rows selection) []byte {
	text := []byte{}
	for i, r := range c {
		if slices.Contains(rows, i) {
			text = append(text, r.copied...)
		} else {
			text = append(text, r.present...)
		}
	}
	return text
}
