package interpret

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/logline"
)

// Message interprets a termination message, a status condition or other text of
// one or more lines. It returns the best-ranked trouble, and false if there is none.
func Message(by Emitter, text string) (Result, bool) {
	return best(by, strings.Split(redact.Text(text), "\n"), func(Match, int) bool { return true })
}

// closingLines is how many last lines may explain an exit that has no fatal line.
const closingLines = 5

// Exit returns why a process ended, given the last lines of its log. An error that
// the process survived counts only if it is among the very last lines, or if the
// fatal line is a mere symptom such as a timeout.
func Exit(by Emitter, lines []string) (Result, bool) {
	lines = withoutUsage(lines)
	fatal, ok := best(by, lines, func(m Match, _ int) bool { return m.Fatal })
	switch {
	case !ok:
		return best(by, lines, func(_ Match, fromEnd int) bool { return fromEnd < closingLines })
	case fatal.Entry.Has(Fallback): // a process that shuts itself down ends on whatever breaks first
		return best(by, lines, func(m Match, _ int) bool { return m.Fatal || m.Entry.Kind == Cause && m.Entry.Has(Critical) })
	case fatal.Entry.Kind != Symptom:
		return fatal, true
	}
	return best(by, lines, func(m Match, _ int) bool { return m.Fatal || !m.Entry.Has(ExcerptOnly) })
}

// withoutUsage drops the help text that a program prints after it has rejected its command line.
func withoutUsage(lines []string) []string {
	for i, line := range slices.Backward(lines) {
		if strings.HasPrefix(line, "Usage:") || strings.HasPrefix(line, "Usage of ") {
			return lines[:i]
		}
		if line != "" && line[0] != ' ' && line[0] != '\t' {
			break
		}
	}
	return lines
}

// best returns the best-ranked trouble that no later line clears, and among equals the last.
func best(by Emitter, lines []string, counts func(m Match, fromEnd int) bool) (r Result, ok bool) {
	var s Scanner
	over := map[*Entry]bool{}
	for i, text := range slices.Backward(lines) {
		l := logline.Parse(text)
		ms, cleared := s.Scan(by, &l)
		for _, m := range cleared {
			over[m.Entry] = true
		}
		if len(ms) == 0 {
			continue
		}
		m := ms[0]
		if m.Entry.Trouble() && !over[m.Entry] && counts(m, len(lines)-1-i) && (!ok || m.Rank() > r.Rank()) {
			r, ok = m.Describe(&l), true
		}
	}
	return r, ok
}
