package setup

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// shortestName is the length from which a word in an error is taken for a part of a flag, and not for chance, as "true" would be.
const shortestName = 6

// rejects matches an error about something that a command line has. One about something that it lacks names a flag as well.
var rejects = lazyregexp.New(`(?i)unknown (shorthand )?flag|is unknown|unrecognized|not defined|invalid (argument|value)`)

// RejectsOnly reports whether an error rejects a flag, or an item of a flag's value, that one command line has and another lacks.
// The program was then started with the first of them. For example, `plugin "PodSecurityPolicy" is unknown` rejects
// --enable-admission-plugins=NodeRestriction,PodSecurityPolicy, and not that flag without the second item.
func RejectsOnly(message string, args, otherArgs []string) bool {
	others := strings.Join(otherArgs, " ")
	return rejects().MatchString(message) && slices.ContainsFunc(wordsOf(args), func(word string) bool {
		return len(word) >= shortestName && !HasWord(others, word) && HasWord(message, word)
	})
}

func wordsOf(args []string) []string {
	return strings.FieldsFunc(strings.Join(args, " "), func(r rune) bool { return strings.ContainsRune(" ,=", r) })
}
