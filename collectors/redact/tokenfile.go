package redact

import "strings"

// inTokenFile finds the token in a line of the API server's static token file, if the line's first
// comma is at i. The format is TOKEN,USER,UID and optionally ,"GROUP,GROUP".
func inTokenFile(s string, comma int) span {
	const longest = 256
	if !isLetter(byteAt(s, comma+1)) || breaks(s, comma-1) {
		return span{}
	}
	from := len(strings.TrimRight(s[:comma], "=")) // base64's padding
	for from > max(0, comma-longest) && (compoundBytes[s[from-1]] || s[from-1] == '.') {
		from--
	}
	switch byteAt(s, from-1) {
	case ',', ':':
		return span{}
	case '\\':
		from = min(comma, afterBackslashes(s, from-1))
	}
	inField := func(c byte) bool { return isName(c) || c == ':' || c == '@' }
	value, uid, end := s[from:comma], "", skip(s, comma+1, inField)
	if byteAt(s, end) == ',' {
		uid = s[end+1 : skip(s, end+1, inField)]
		end += len(",") + len(uid)
	}
	if len(value) < 6 || isPlaceholder(value) || isPath(value) || byteAt(s, end) == '=' {
		return span{}
	}
	hasGroups := false
	if uid != "" && byteAt(s, end) == ',' {
		quote := quoteLength(s, end+1)
		groups := s[end+1+quote:]
		isQuotedList := quote > 0 && isLetter(byteAt(groups, 0)) &&
			quoteLength(groups, skip(groups, 0, func(c byte) bool { return inField(c) || c == ',' })) > 0
		hasGroups = (strings.HasPrefix(groups, "system:") && (quote > 0 || all(uid, isDigit) || looksGenerated(value))) ||
			(isQuotedList && some(uid, isDigit) && looksGenerated(value))
	}
	if hasGroups || ((uid != "" || looksGenerated(value)) && mentionsTokenFile(lineBefore(s, from, 120))) {
		return span{from, comma, Token}
	}
	return span{}
}

// mentionsTokenFile reports whether a text names a token file, and no other flag after it.
func mentionsTokenFile(text string) bool {
	for _, name := range [...]string{"token file", "tokenfile", "token-auth-file", "token.csv", "tokens.csv", "static token"} {
		if _, rest, found := strings.Cut(text, name); found && !strings.Contains(rest, "--") {
			return true
		}
	}
	return false
}
