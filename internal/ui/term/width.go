package term

import (
	"iter"
	"strings"

	"github.com/rivo/uniseg"
)

// Spans splits a line at its colour codes. It yields each text with the SGR
// parameters that precede it, such as "1;31"; the first text has "0".
func Spans(line string) iter.Seq2[string, string] {
	return func(yield func(params, text string) bool) {
		for params, rest := "0", line; ; {
			text, after, more := strings.Cut(rest, "\x1b[")
			if !yield(params, text) || !more {
				return
			}
			params, rest, _ = strings.Cut(after, "m")
		}
	}
}

// Columns returns the display width of s. Colour codes take none.
func Columns(s string) (n int) {
	for _, text := range Spans(s) {
		n += uniseg.StringWidth(text)
	}
	return n
}

// Pad appends spaces up to a display width.
func Pad(s string, width int) string { return s + strings.Repeat(" ", max(0, width-Columns(s))) }

// prefix returns the grapheme clusters of s that fit in the columns.
func prefix(s string, columns int) string {
	for g := uniseg.NewGraphemes(s); g.Next(); {
		if columns -= g.Width(); columns < 0 {
			start, _ := g.Positions()
			return s[:start]
		}
	}
	return s
}

// Fit truncates a text without colour codes, with an ellipsis.
func Fit(s string, columns int) string {
	if Columns(s) <= columns {
		return s
	}
	if columns <= 0 {
		return ""
	}
	return strings.TrimRight(prefix(s, columns-1), " ") + "…"
}

// Fold breaks a long line, such as a command, at the edge of the terminal. A
// folded line loses its colours.
func Fold(s string, columns int) []string {
	const widestCluster = 4
	if Columns(s) <= columns || columns < widestCluster {
		return []string{s}
	}
	var plain strings.Builder
	for _, text := range Spans(s) {
		plain.WriteString(text)
	}
	var out []string
	for rest := plain.String(); rest != ""; {
		line := prefix(rest, columns)
		if line == "" {
			line = rest
		}
		out, rest = append(out, line), rest[len(line):]
	}
	return out
}
