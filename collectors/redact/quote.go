package redact

import "strings"

// Quote is Text for what another program wrote: a log line, an Event or an error. No list of
// forms covers such text, so Quote also masks Secret data, the arguments of unknown programs,
// every long random string that is not evidently an identifier, and the matches of the registered patterns.
//
// It tells identifiers by their surroundings. Use Text for a value that stands alone.
func Quote(s string) string {
	return maskQuoted(Text(Custom(s)), unnumbered)
}

// Prose is Quote for a text of several words, and Text for a single one, which may be a name or an ID.
func Prose(s string) string {
	if isProse(s) {
		return Quote(s)
	}
	return Text(s)
}

// ownProse is Prose for ktriage's own sentences. The command lines in them stay, because ktriage suggests them.
func ownProse(s string) string {
	if isProse(s) {
		return maskUnnamed(Text(Custom(s)), unnumbered)
	}
	return Text(s)
}

func isProse(s string) bool { return strings.Contains(s, " ") }

// maskUnnamed replaces the secrets that have neither a telling name nor a known prefix.
func maskUnnamed(s string, standIn standInFunc) string {
	return substitute(s, append(secretData(s), randomStrings(s)...), standIn)
}

// maskQuoted also leaves out the arguments of unknown programs, and masks the secrets that are numbers of JSON.
func maskQuoted(s string, standIn standInFunc) string {
	s = maskJSONNumbers(s, standIn)
	return maskUnnamed(substitute(s, unknownArguments(s), standIn), standIn)
}
