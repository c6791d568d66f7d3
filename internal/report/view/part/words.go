package part

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// Split cuts a text at each separator that is outside parentheses and quotation marks.
func Split(text, separator string) (parts []string) {
	start, depth, isQuoted := 0, 0, false
	for i, c := range text {
		switch {
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '(':
			depth++
		case c == ')':
			depth = max(0, depth-1)
		case depth == 0 && i >= start && strings.HasPrefix(text[i:], separator):
			parts, start = append(parts, text[start:i]), i+len(separator)
		}
	}
	return append(parts, text[start:])
}

var (
	failedRequest   = lazyregexp.New(`(^|: )/\S+ (?:at|of etcd) \S+: `)
	uncapturedValue = lazyregexp.New(`(does not contain) (?:\w+:/)?/\S+`)
)

// Reason words why data is missing. It leaves out the URL of the request, and has no chain of colons.
func Reason(detail string) string {
	var clauses []string
	for _, clause := range Split(detail, "; ") {
		clause = uncapturedValue().ReplaceAllString(failedRequest().ReplaceAllString(clause, "$1"), "$1 this data")
		if what, why, ok := strings.Cut(clause, ": "); ok {
			clause = phrase.Explain(what, why)
		}
		clauses = append(clauses, clause)
	}
	return strings.Join(slices.Compact(clauses), "; ")
}

// NothingToFix is the headline of a report that has no problem.
func NothingToFix(status checks.Status) string {
	if status == checks.Unknown {
		return "Nothing to fix was found, but some checks lack data"
	}
	return "Nothing to fix"
}
