package trial

import (
	"regexp"
	"slices"
)

// Names says what a text must contain to name something: one word of each list.
type Names [][]string

// In reports whether the text names it. Case is ignored, and a part of a longer name does not count.
func (n Names) In(text string) bool {
	occurs := func(word string) bool {
		return regexp.MustCompile(`(?i)(^|[^\w-])` + regexp.QuoteMeta(word) + `($|[^\w-])`).MatchString(text)
	}
	for _, words := range n {
		if !slices.ContainsFunc(words, occurs) {
			return false
		}
	}
	return len(n) > 0
}
