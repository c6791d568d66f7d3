package redact

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// Quote masks what another program wrote: a log line, an Event or an error. It keeps only what is known to be harmless.
// It also masks credentials that look harmless, such as the word in password=admin, and the matches of the registered patterns.
//
// Call it once, on a whole message where that enters ktriage. It tells names by their surroundings, which a part may lack.
func Quote(s string) string {
	return maskQuoted(Setting(withoutColours(s)), unnumbered)
}

var colourCode = lazyregexp.New(`\x1b\[[0-9;]*m`)

// withoutColours removes the codes with which a logger can separate a name from its value.
func withoutColours(s string) string {
	if !strings.Contains(s, "\x1b") {
		return s
	}
	return colourCode().ReplaceAllString(s, "")
}

// maskQuoted is what Quote adds to Text.
func maskQuoted(s string, standIn standInFunc) string {
	s = maskJSONNumbers(s, standIn)
	s = substitute(s, append(unknownArguments(s), secretData(s)...), standIn)
	return substitute(s, unknownText(s), standIn)
}

// URL masks the credentials of a URL, and the parts of its path that are not known to be harmless.
func URL(s string) string {
	s = Text(s)
	return substitute(s, unknownText(s), unnumbered)
}
