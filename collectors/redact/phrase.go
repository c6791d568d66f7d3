package redact

import "strings"

// failureWords start the part of a message that says what went wrong, as in "password=X was rejected".
var failureWords = strings.Fields(`aborted cannot canceled cancelled denied eof err error exceeded exited expired failed fails failure forbidden
	incorrect invalid malformed mismatch missing not refused rejected timed timeout too unable unauthorized unavailable unexpected
	unknown unsupported wrong`)

func isListed(list []string, word string) bool {
	for _, w := range list {
		if len(w) == len(word) && w[0]|0x20 == word[0]|0x20 && strings.EqualFold(w, word) {
			return true
		}
	}
	return false
}

func wordAt(s string, i int) string { return s[i:skip(s, i, isAlnum)] }

// startsFailure reports whether the text at i continues like "failed" or "is not".
func startsFailure(s string, i int) bool {
	word := wordAt(s, i)
	if word == "is" || word == "was" || word == "has" || word == "does" {
		i = skip(s, i+len(word), isBlank)
		word = wordAt(s, i)
	}
	next := byteAt(s, i+len(word))
	return isListed(failureWords, word) && next != '-' && next != '_' && next != '/'
}

// startsField reports whether a key and its value start at i, as in port=1, port = 1 or Port:1.
func startsField(s string, i int) bool {
	end := skip(s, i, isName)
	return byteAt(s, skip(s, end, isBlank)) == '=' || (byteAt(s, end) == ':' && (!breaks(s, end+1) || quoteLength(s, end+1) > 0))
}

// startsPosition reports whether the text at i continues like "in line 3".
func startsPosition(s string, i int) bool {
	word := wordAt(s, i)
	rest, isLine := strings.CutPrefix(s[i+len(word):], " line ")
	return isLine && isDigit(byteAt(rest, 0)) && (word == "in" || word == "at" || word == "on")
}

// phraseEnd returns the end of an unquoted value of several words, given the end of its first. The value ends with
// its line or quotation, and before the next field, a flag, a bracket, a comment or a line number.
// A comma, a semicolon or a dash ends it too, unless the key starts the line.
func phraseEnd(s string, end int, keyStartsLine bool) int {
	for {
		if byteAt(s, end) == '\'' && isLetter(byteAt(s, end-1)) && isLower(byteAt(s, end+1)) { // an apostrophe
			end = bareEnd(s, end+1)
			continue
		}
		gap := end
		if c := byteAt(s, gap); keyStartsLine && (c == ',' || c == ';') {
			gap++
		}
		if keyStartsLine && strings.HasPrefix(s[gap:], " - ") {
			gap += len(" -")
		}
		from := skip(s, gap, func(c byte) bool { return c == ' ' })
		to := bareEnd(s, from)
		if from == gap || from == to || strings.IndexByte(`-/\(<>|&#`, s[from]) >= 0 || startsField(s, from) ||
			startsPosition(s, from) || (gap > end && byteAt(s, to) == ':') {
			return end
		}
		end = to
	}
}
