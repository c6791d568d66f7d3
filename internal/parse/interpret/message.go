package interpret

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// Message interprets a termination message, a status condition or other text of
// one or more lines. It returns the best-ranked trouble, and false if there is none.
// Like the lines of Exit and Stuck, the text must have been masked where it entered.
func Message(by Emitter, text string) (Result, bool) {
	return best(by, parseLines(strings.Split(text, "\n")), func(Match) bool { return true })
}

// ExitWindow is how long before an exit the line that explains it can be. A component waits up to 30 s for etcd or
// its lease before it gives up, and drains its connections for as long.
const ExitWindow = time.Minute

// closingLines is how many last lines show what a running process is stuck on.
const closingLines = 5

// Exit returns why a process ended itself, given the last lines of its log. Only a fatal message from the end of the log
// explains an exit. If it is a mere symptom such as a timeout, the error that the same operation last met says why.
func Exit(by Emitter, lines []string) (Result, bool) {
	rest := withoutUsage(lines)
	last := lastMoments(parseLines(rest))
	fatalLine := func(l logline.Line) bool { return IsFatal(by, &l) }
	if n := len(last) - 1; n >= 0 && (len(rest) < len(lines) || ReportsFailure(&last[n])) && !slices.ContainsFunc(last, fatalLine) {
		if r, ok := best(by, last[n:], func(Match) bool { return true }); ok && r.Entry.Kind != Symptom {
			last[n].Level = logline.Fatal // it logged nothing after this error but its usage
		}
	}
	ends := func(m Match) bool { return m.Fatal || m.Entry.Kind == Cause && m.Entry.Has(Critical) }
	fatal, ok := best(by, last, func(m Match) bool { return m.Fatal })
	switch {
	case !ok, fatal.Entry.Has(Fallback): // a process that shuts itself down ends on whatever breaks first
		return best(by, last, ends)
	case fatal.Entry.Kind != Symptom:
		return fatal, true
	}
	return best(by, last, func(m Match) bool {
		return ends(m) || cmp.Or(m.Operation, m.Entry).Condition == fatal.Entry.Condition
	})
}

// Stuck returns the trouble in the very last lines of a running process's log.
func Stuck(by Emitter, lines []string) (Result, bool) {
	return best(by, parseLines(lines[max(0, len(lines)-closingLines):]), func(Match) bool { return true })
}

func parseLines(lines []string) []logline.Line {
	out := make([]logline.Line, len(lines))
	for i, text := range lines {
		out[i] = logline.Parse(text)
	}
	return out
}

// lastMoments returns the lines of the ExitWindow before the last dated one.
func lastMoments(lines []logline.Line) []logline.Line {
	var end time.Time
	for i, l := range slices.Backward(lines) {
		if end.IsZero() {
			end = l.At
		}
		if !l.At.IsZero() && end.Sub(l.At) > ExitWindow {
			return lines[i+1:]
		}
	}
	return lines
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
func best(by Emitter, lines []logline.Line, counts func(Match) bool) (r Result, ok bool) {
	var s Scanner
	over := map[*Entry]bool{}
	for _, l := range slices.Backward(lines) {
		ms, cleared := s.Classify(by, &l)
		for _, m := range cleared {
			over[m.Entry] = true
		}
		if len(ms) == 0 {
			continue
		}
		m := ms[0]
		if m.Entry.Trouble() && !over[m.Entry] && counts(m) && (!ok || m.Rank() > r.Rank()) {
			r, ok = m.Describe(&l), true
		}
	}
	return r, ok
}
