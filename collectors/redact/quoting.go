package redact

import "strings"

// quoteLength returns the length of the quote at i with its backslashes, or 0.
func quoteLength(s string, i int) int {
	at := skip(s, i, isBackslash)
	if c := byteAt(s, at); c == '"' || c == '\'' {
		return at + 1 - i
	}
	return 0
}

// valueAt returns the extent of the value at i, without its quotes. A double quote there
// may instead close the string that holds the name, unless the name is a quoted key.
func valueAt(s string, i int, afterKey bool) (from, to int, quoted bool) {
	n := quoteLength(s, i)
	if n == 0 {
		return i, bareEnd(s, i), false
	}
	from = i + n
	mark, depth := s[from-1], n-1 // depth counts the backslashes of this value's quotes
	if mark == '"' && !afterKey && strings.IndexByte(",:}] \t\r\n", byteAt(s, from)) >= 0 {
		return from, from, true
	}
	for to = from; to < len(s); to++ {
		at := skip(s, to, isBackslash)
		c, slashes := byteAt(s, at), at-to
		switch {
		case c == '\n' || c == '\r' || c == 0:
			return from, to, true
		case c == mark && slashes%(2*depth+2) == depth:
			return from, at - depth, true
		case c == '"' && (slashes%2 == 0 || slashes < depth): // an enclosing string ends
			return from, to, true
		}
		to = at
	}
	return from, len(s), true
}

// bracedEnd returns the end of a value that is quoted with braces, as in ODBC's Pwd={a;b}, or 0.
// A template such as {password} or {{ .Values }} and a JSON object are no such value.
func bracedEnd(s string, i int) int {
	if byteAt(s, i-1) != '=' || byteAt(s, i) != '{' {
		return 0
	}
	for end := i + 1; end < len(s) && s[end] >= ' ' && s[end] != '"' && s[end] != '\\'; end++ {
		switch {
		case s[end] != '}':
		case byteAt(s, end+1) == '}' && s[i+1] != '{': // an escaped brace
			end++
		case end == i+1, s[i+1] == '{', all(s[i+1:end], isName) && classify(s[i+1:end]) != harmless:
			return 0
		default:
			return end
		}
	}
	return 0
}

// mountOptions may follow a password after a comma, and have no value.
var mountOptions = strings.Fields(`_netdev async bind defaults guest hard mfsymlinks noatime nobrl nodev noexec nofail nolock noperm
	noserverino nosharesock nosuid relatime remount ro rw seal soft sync`)

// bareEnd returns the end of an unquoted value. Punctuation is part of the value
// unless the next field follows it, or nothing does.
func bareEnd(s string, i int) int {
	if c := byteAt(s, i); c == '{' || c == '[' || strings.HasPrefix(s[i:], "(*") || c == '&' && isUpper(byteAt(s, i+1)) { // a structure
		return i
	}
	for open := 0; !breaks(s, i); {
		next := i + 1
		switch c, after := unescape(s, i); {
		case s[i] == '(':
			i, open = next, open+1
			continue
		case s[i] == ')' && open > 0:
			i, open = next, open-1
			continue
		case s[i] == '\\' && c == '&':
			next = after
		case s[i] == '\\':
			i = min(len(s), max(afterBackslashes(s, i), i+1))
			continue
		case s[i] == ':' && breaks(s, next):
			return i
		case !isCloser(s[i]):
			i++
			continue
		}
		next = skip(s, next, isCloser)
		word := skip(s, next, isName)
		if breaks(s, next) || byteAt(s, next) == '{' || word > next && (byteAt(s, word) == '=' || byteAt(s, word) == ':') ||
			s[i] == ',' && isListed(mountOptions, s[next:word]) {
			return i
		}
		i = next
	}
	return i
}

func isCloser(c byte) bool { return strings.IndexByte(",;&)]}", c) >= 0 }
