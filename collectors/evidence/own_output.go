package evidence

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/segment"
)

// ktriage's output quotes errors as examples, and names those that a check did not find. It is never evidence.
var errOwnOutput = errors.New("it is ktriage's own output: pass a capture or the logs instead")

// ownStartSize is enough to recognise every format.
const ownStartSize = 4 << 10

// ownStarts match the start of each format. The JSON reader recognises reports and plans itself.
var ownStarts = []func() *regexp.Regexp{
	// A screen has a headline, and then labelled rows or the cluster's description.
	lazyregexp.New(`^[A-Z][A-Z ]+  \S.*\n(?:  .*\n)*\n(?:[A-Z][a-z]+  +|Cluster |Node )\S`),
	// Markdown, HTML, YAML, JUnit, SARIF, Prometheus and GitHub's annotations.
	lazyregexp.New(`^# [🔴🟡🟣🟢] (?:CRITICAL|WARNING|UNKNOWN|OK)\b.*\n(?s:.*)(?:ktriage|\n\*\*[A-Z][a-z]+\*\*\n|\nMore: )`),
	lazyregexp.New(`^<!DOCTYPE html>(?s:.*), ktriage</title>`),
	lazyregexp.New(`^(?:\w+:.*\n(?:[ -].*\n)*)*?cluster:\n(?:  .*\n)*  mode: .*\n(?:  .*\n)*  reached:`),
	lazyregexp.New(`^<\?xml.*\s*<testsuites.*\s*<testsuite .*package="ktriage"`),
	lazyregexp.New(`^\{\s*"\$schema":\s*"[^"]*sarif(?s:.*)"name":\s*"ktriage"`),
	lazyregexp.New(`^# HELP ktriage_`),
	lazyregexp.New(`^(?:::(?:error|warning|notice) title=.*\n)*::\w+ title=(?:ktriage::|.*ktriage explain )`),
	// A check's page, the list of checks, and the restore runbook.
	lazyregexp.New(`^[a-z0-9-]+  (?:Checks that|This message means:) `),
	lazyregexp.New(`^(?:# )?[a-z0-9]+-[a-z0-9-]+\b.*\n(?:.*\n){0,6}(?:(?:## )?What it looks at\n|This message means: )`),
	lazyregexp.New(`^(?:\d+ checks?|NO EXACT MATCH)  (?s:.*)\nCheck +passes when\n`),
	lazyregexp.New(`^# etcd restore runbook\n\n- Snapshot: `),
}

// isOwnOutput reports whether ktriage has written a file, given its first bytes.
func isOwnOutput(head []byte) bool {
	var start strings.Builder
	for line := range strings.SplitSeq(string(head[:min(len(head), ownStartSize)]), "\n") {
		line = logline.Clean(strings.TrimSuffix(line, "\r"))
		isProgress := strings.HasPrefix(line, "ktriage: ") // from standard error
		if !isProgress && (line != "" || start.Len() > 0) {
			start.WriteString(line + "\n")
		}
	}
	return slices.ContainsFunc(ownStarts, func(format func() *regexp.Regexp) bool { return format().MatchString(start.String()) })
}

var headlineAndCause = lazyregexp.New(`(?m)^(?:CRITICAL|WARNING)  \S.*\n(?:  .*\n)*\r?\n(?:Cause {5}|Evidence {2})\S`)

// pastedHeadlines returns the numbers of the lines at which a report starts, among the first bytes of a file.
func pastedHeadlines(head []byte) (lines []int) {
	if !bytes.Contains(head, []byte("\nMore: ")) { // without its end, a report would hide what follows it
		return nil
	}
	for _, match := range headlineAndCause().FindAllIndex(head, -1) {
		lines = append(lines, 1+bytes.Count(head[:match[0]], []byte("\n")))
	}
	return lines
}

// runsKtriage reports whether a command in a terminal record prints ktriage's output.
func runsKtriage(c segment.Command) bool {
	return slices.ContainsFunc(strings.Split(c.Text, "|"), func(command string) bool {
		words := requestOf(command)
		return len(words) > 0 && words[0] == "ktriage"
	})
}

// isOwnLine follows ktriage's output within a ticket or a terminal record. Without its command, a report starts with its
// headline. It ends with the More row, a prompt or a line with a timestamp.
func (f *textFile) isOwnLine(l *logline.Line) bool {
	switch {
	case (f.inReport || f.afterKtriage) && strings.HasPrefix(l.Text, "More: "):
		f.inReport, f.afterKtriage = false, false
		return true
	case f.afterKtriage: // a check's page has examples with timestamps
		return true
	case !l.At.IsZero():
		f.inReport = false
	case slices.Contains(f.headlines, l.Number):
		f.inReport = true
	}
	return f.inReport
}
