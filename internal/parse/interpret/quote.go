package interpret

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/logline"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

const (
	// briefQuote is the length above which an error chain loses the whole links and clauses before the deciding one.
	briefQuote = 200
	// maxQuote bounds the rest, which can be the dump of an object.
	maxQuote = 600
	// minInnermost is the room that the end of a chain keeps beside a long deciding clause.
	minInnermost = 60
	ellipsis     = "…"
)

// quote returns what fits a headline of a line's error chain. It keeps the deciding
// clause, in which matched is, and the innermost error, which may be unknown.
func quote(l *logline.Line, matched string) string {
	phrases := Chain(strings.Trim(matched, `: "`))
	first, last := phrases[0], phrases[len(phrases)-1]
	raw, _, _ := strings.Cut(strings.Trim(matched, `: "`), ": ")
	links := Chain(phrase.Essence(sentence(l, raw)))
	whole := strings.Join(links, ": ")
	start := 0
	for len(links) > 1 && len(whole)-start > briefQuote && (first == "" || !strings.Contains(links[0], first)) {
		start += len(links[0]) + len(": ")
		links = links[1:]
	}
	s := whole[start:]
	if len(s) > briefQuote {
		from := max(0, strings.Index(s, first))
		to := from + max(0, strings.Index(s[from:], last)) + len(last)
		s = abridge(s, from, min(to, len(s)))
	}
	if len(whole) <= maxQuote && balanced(whole) && !balanced(s) { // the cut fell inside a list or a quotation
		s = whole
	}
	if strings.Count(s, `"`) == 2 && strings.HasPrefix(s, `"`) && strings.HasSuffix(s, `"`) {
		s = strings.Trim(s, `"`) // a report adds its own quotation marks
	}
	return strings.Clone(strings.ToValidUTF8(s, ""))
}

// balanced reports whether every bracket and quotation mark has a partner.
func balanced(s string) bool {
	paired := func(opening, closing string) bool { return strings.Count(s, opening) == strings.Count(s, closing) }
	return paired("(", ")") && paired("[", "]") && paired("{", "}") && strings.Count(s, `"`)%2 == 0
}

// abridge cuts a text to maxQuote bytes, between words and outside s[from:to].
func abridge(s string, from, to int) string {
	const room = maxQuote - len(ellipsis)
	switch start := clauseStart(s, from); {
	case len(s)-start <= maxQuote:
		return s[start:]
	case to-start <= room-minInnermost:
		s, to = s[start:], to-start
	case len(s)-from <= room:
		return ellipsis + s[wordStart(s, len(s)-room, from):]
	case from == 0:
	default:
		s, to = ellipsis+s[from:], to-from+len(ellipsis)
	}
	if to > room-minInnermost { // the pattern spans most of the message
		to = room / 2
	}
	// The end gets its last link, up to half of the room, and the start gets the rest.
	innermost := len(s) - strings.LastIndex(s, ": ")
	tail := wordStart(s, len(s)-min(max(minInnermost, min(innermost, room/2)), room-to), len(s))
	head := room - (len(s) - tail)
	if space := strings.LastIndexByte(s[:head+1], ' '); space >= to {
		head = space
	}
	return s[:head] + ellipsis + s[tail:]
}

// clauseStart returns where the clause starts in which position i is. Aggregated errors
// are joined with commas and semicolons.
func clauseStart(s string, i int) (start int) {
	for _, separator := range [...]string{", ", "; ", ". ", ": "} {
		if at := strings.LastIndex(s[:i], separator); at >= 0 {
			start = max(start, at+len(separator))
		}
	}
	return start
}

// wordStart returns the start of the first word from i on, or i if there is none soon, or up to limit.
func wordStart(s string, i, limit int) int {
	if space := strings.IndexByte(s[i-1:min(limit, i+minInnermost/2)], ' '); space >= 0 {
		return i + space
	}
	return i
}

// Shorten cuts out the middle of a text if it is longer than most bytes:
// a message starts with what failed and ends with why.
func Shorten(s string, most int) string {
	if len(s) > most {
		s = s[:most/2] + ellipsis + s[len(s)-most/2:]
	}
	return strings.ToValidUTF8(s, "")
}
