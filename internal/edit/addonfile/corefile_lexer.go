package addonfile

import (
	"strings"
	"unicode"
)

// A token is a word of a Corefile.
type token struct {
	text       string // as CoreDNS reads it, without quotes
	isQuoted   bool
	start, end int // byte offsets
	// firstLine and lastLine count from 0. They differ if a quoted word has line breaks.
	firstLine, lastLine int
}

// tokenize splits a Corefile as github.com/coredns/caddy/caddyfile does, and a test compares the two. That package's
// tokens lack the offsets that an edit needs.
func tokenize(text string) (tokens []token) {
	const byteOrderMark = "\ufeff"
	rest := strings.TrimPrefix(text, byteOrderMark)
	line := 0
	for {
		word := strings.TrimLeftFunc(rest, unicode.IsSpace)
		line += strings.Count(rest[:len(rest)-len(word)], "\n")
		if word == "" {
			return tokens
		}
		if word[0] == '#' {
			_, rest, _ = strings.Cut(word, "\n")
			line++
			continue
		}
		t := token{isQuoted: word[0] == '"', start: len(text) - len(word), firstLine: line}
		var length int
		if t.isQuoted {
			t.text, length = readQuoted(word)
		} else {
			t.text, length = readBare(word)
		}
		line += strings.Count(word[:length], "\n")
		t.end = t.start + length
		t.lastLine = line
		tokens = append(tokens, t)
		rest = word[length:]
	}
}

// readBare reads the word at the start of s. CoreDNS ignores carriage returns, and a # hides only the rest of the word.
func readBare(s string) (text string, length int) {
	if end := strings.IndexFunc(s, func(r rune) bool { return unicode.IsSpace(r) && r != '\r' }); end >= 0 {
		s = s[:end]
	}
	s = strings.TrimRight(s, "\r")
	text, _, _ = strings.Cut(s, "#")
	return strings.ReplaceAll(text, "\r", ""), len(s)
}

// readQuoted reads the quoted word at the start of s. A backslash escapes only a quote.
func readQuoted(s string) (text string, length int) {
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch {
		case s[i] == '"':
			return b.String(), i + 1
		case s[i] != '\\':
			b.WriteByte(s[i])
		case i+1 < len(s):
			i++
			if s[i] != '"' {
				b.WriteByte('\\')
			}
			b.WriteByte(s[i])
		}
	}
	return b.String(), len(s)
}
