package healthy

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lcs"
	"github.com/ktriage/ktriage/internal/parse/spelling"
)

// A hunk is one setting in which two versions of a file differ: a line, or a block with its nested lines.
type hunk struct {
	at             int // the index of its first line in the later version
	removed, added []string
}

// revert returns the lines of the later version without the hunk.
func (h hunk) revert(lines []string) []string {
	return slices.Concat(lines[:h.at], h.removed, lines[h.at+len(h.added):])
}

func linesOf(text string) []string { return strings.Split(strings.TrimRight(text, "\n"), "\n") }

// compareLines returns the hunks between the longest common subsequence of two versions.
func compareLines(old, now []string) (hunks []hunk) {
	var next lcs.Match // the first lines after the last common one
	for _, end := range append(lcs.Matches(old, now), lcs.Match{First: len(old), Second: len(now)}) {
		run := hunk{at: next.Second, removed: old[next.First:end.First], added: now[next.Second:end.Second]}
		hunks = append(hunks, run.split()...)
		next = lcs.Match{First: end.First + 1, Second: end.Second + 1}
	}
	return hunks
}

// split separates the settings in a run of changed lines, because adjacent lines can be separate edits.
// A removed block and an added one are one setting if they have the same name.
func (h hunk) split() (hunks []hunk) {
	at, added := h.at, blocksOf(h.added)
	add := func(removed, added []string) {
		hunks = append(hunks, hunk{at, removed, added}.byLine()...)
		at += len(added)
	}
	for _, removed := range blocksOf(h.removed) {
		i := slices.IndexFunc(added, func(block []string) bool { return hasSameName(removed[0], block[0]) })
		if i < 0 {
			add(removed, nil)
			continue
		}
		for _, block := range added[:i] {
			add(nil, block)
		}
		add(removed, added[i])
		added = added[i+1:]
	}
	for _, block := range added {
		add(nil, block)
	}
	return hunks
}

// byLine splits a hunk that has as many lines as before.
func (h hunk) byLine() (hunks []hunk) {
	if len(h.removed) != len(h.added) {
		return []hunk{h}
	}
	for i := range h.added {
		hunks = append(hunks, hunk{h.at + i, h.removed[i : i+1], h.added[i : i+1]})
	}
	return hunks
}

// blocksOf groups each line with those that are indented below it, and with its closing brace. It drops no line.
func blocksOf(lines []string) (blocks [][]string) {
	for len(lines) > 0 {
		n := 1
		for n < len(lines) && isPartOf(lines[n], lines[0]) {
			n++
		}
		blocks = append(blocks, lines[:n])
		lines = lines[n:]
	}
	return blocks
}

func isPartOf(line, first string) bool {
	indent := func(s string) int { return len(s) - len(strings.TrimLeft(s, " \t")) }
	closes := strings.TrimSpace(line) == "}" && strings.HasSuffix(strings.TrimSpace(first), "{")
	return closes || strings.TrimSpace(line) == "" || indent(line) > indent(first)
}

// hasSameName reports whether two lines start with the same word, but for a typo.
func hasSameName(a, b string) bool {
	return spelling.Distance(nameOf(a), nameOf(b)) <= min(2, len(nameOf(a))/5)
}

// nameOf returns the first word of a line.
func nameOf(line string) string {
	name, _, _ := strings.Cut(strings.TrimSpace(line), " ")
	return name
}
