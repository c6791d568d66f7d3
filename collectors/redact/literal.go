package redact

import "strings"

// continuesJSON reports whether the unquoted text at i, which follows a key, may be JSON: a literal, or the end of an empty list.
func continuesJSON(s string, i int) bool {
	end := numberEnd(s, i)
	if word := wordAt(s, i); word == "true" || word == "false" || word == "null" {
		end = i + len(word)
	}
	return endsJSONValue(s, end)
}

// numberEnd returns the end of the JSON number at i, or i.
func numberEnd(s string, i int) int {
	if !isDigit(byteAt(s, i)) && !(byteAt(s, i) == '-' && isDigit(byteAt(s, i+1))) {
		return i
	}
	return skip(s, i, func(c byte) bool { return isDigit(c) || strings.IndexByte("+-.eE", c) >= 0 })
}

// endsJSONValue reports whether a comma, a closing bracket or the end of a line follows, perhaps after blanks.
func endsJSONValue(s string, i int) bool {
	i = skipBlanks(s, i)
	return skipSpace(s, i) > i || strings.IndexByte(",}]\n", byteAt(s, i)) >= 0
}

// maskJSONNumbers replaces a secret that is a JSON number by a string, as in {"password":123456}.
// Only quoted text can take that. In a document, the number may be a count that has to be decoded again.
func maskJSONNumbers(s string, standIn standInFunc) string {
	var out strings.Builder
	done := 0
	for i := 0; ; {
		n := strings.IndexByte(s[i:], ':')
		if n < 0 {
			break
		}
		colonAt := i + n
		i = colonAt + 1
		from := afterColon(s, colonAt)
		to := numberEnd(s, from)
		if from == to || !endsJSONValue(s, to) {
			continue
		}
		before, isQuoted := strings.CutSuffix(strings.TrimRight(s[done:colonAt], " \t"), `"`)
		if !isQuoted {
			continue
		}
		key := strings.TrimRight(before, `\`)
		quote := before[len(key):] + `"`
		if kind := kindOfNumber(key, s[from:to]); kind != "" {
			out.WriteString(s[done:from] + quote + standIn(kind, s[from:to]) + quote)
			done, i = to, to
		}
	}
	if done == 0 {
		return s
	}
	return out.String() + s[done:]
}

// kindOfNumber returns the kind of secret that a number is after the key with which a text ends, or "". It decides as for a bare key.
func kindOfNumber(text, number string) Kind {
	name := text[len(trimEnd(text, &nameBytes)):]
	if name == "" || classify(name) == harmless {
		return ""
	}
	key := lineBefore(text, len(text), len(name)+1)
	return named(key+": "+number, len(key)-len(name), len(key), prose).kind
}
