package redact

import "strings"

// nameBytes are those of a flag, a variable or a key.
var nameBytes = *byteSet(func(c byte) bool { return isBase64URL(c) || c == '.' })

// byteSet tabulates a predicate, for the loops that read every byte of a log.
func byteSet(in func(byte) bool) *[256]bool {
	var set [256]bool
	for c := range set {
		set[c] = in(byte(c))
	}
	return &set
}

func trimEnd(s string, set *[256]bool) string {
	for s != "" && set[s[len(s)-1]] {
		s = s[:len(s)-1]
	}
	return s
}

func isName(c byte) bool       { return nameBytes[c] }
func isDigit(c byte) bool      { return c-'0' < 10 }
func isLower(c byte) bool      { return c-'a' < 26 }
func isUpper(c byte) bool      { return c-'A' < 26 }
func isLetter(c byte) bool     { return isLower(c) || isUpper(c) }
func isAlnum(c byte) bool      { return isLetter(c) || isDigit(c) }
func isHex(c byte) bool        { return isDigit(c) || c|0x20-'a' < 6 }
func isBase64(c byte) bool     { return isAlnum(c) || c == '+' || c == '/' || c == '=' }
func isBase64URL(c byte) bool  { return isAlnum(c) || c == '-' || c == '_' }
func isBlank(c byte) bool      { return c == ' ' || c == '\t' }
func isBackslash(c byte) bool  { return c == '\\' }
func isVariable(c byte) bool   { return isUpper(c) || isDigit(c) || c == '_' }
func isLowerAlnum(c byte) bool { return isLower(c) || isDigit(c) }

// byteAt returns s[i], or a newline beyond either end.
func byteAt(s string, i int) byte {
	if i < 0 || i >= len(s) {
		return '\n'
	}
	return s[i]
}

// skip returns the first index from i whose byte is not in a set.
func skip(s string, i int, in func(byte) bool) int {
	for i < len(s) && in(s[i]) {
		i++
	}
	return i
}

func all(s string, in func(byte) bool) bool { return skip(s, 0, in) == len(s) }

func some(s string, in func(byte) bool) bool {
	return !all(s, func(c byte) bool { return !in(c) })
}

func hasSuffixFold(s, suffix string) bool {
	at := len(s) - len(suffix)
	return at >= 0 && s[at]|0x20 == suffix[0]|0x20 && strings.EqualFold(s[at:], suffix)
}

func hasPrefixFold(s, prefix string) bool {
	return len(s) >= len(prefix) && strings.EqualFold(s[:len(prefix)], prefix)
}

// breaks reports whether s[i] ends a word: white space or a quote, escaped or not.
func breaks(s string, i int) bool {
	c := byteAt(s, i)
	if c == '\\' {
		const deepest = 32 // bounds the work on a run of backslashes
		c = byteAt(s, skip(s[:min(len(s), i+deepest)], i, isBackslash))
		return c <= ' ' || strings.IndexByte(`"'nrt`, c) >= 0
	}
	return c <= ' ' || c == '"' || c == '\'' || c == '`'
}

// lineBefore returns up to most bytes before i, from the same line.
func lineBefore(s string, i, most int) string {
	s = s[max(0, i-most):i]
	return s[strings.LastIndexByte(s, '\n')+1:]
}
