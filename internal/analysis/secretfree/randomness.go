package secretfree

import (
	"strings"
	"unicode"

	"github.com/ktriage/ktriage/collectors/redact"
)

// hasRandomPart reports whether a value has a long run of letters and digits that does not read like words.
// A file's path and an image's digest may have one.
func hasRandomPart(value string) bool {
	const shortest = 16
	if strings.HasPrefix(value, "/") {
		return false
	}
	value, _, _ = strings.Cut(value, "@sha256:")
	for run := range strings.FieldsFuncSeq(value, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		if len(run) >= shortest && !redact.IsMadeOfWords(run) {
			return true
		}
	}
	return false
}
