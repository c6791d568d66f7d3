package redact

import (
	"slices"
	"strings"
)

// standInPrefix starts every stand-in for a token or a password.
const standInPrefix = "redacted-"

// Text returns s with its private keys masked, and "redacted-token" or
// "redacted-password" in place of its credentials. It allocates only if it finds one.
//
// Call it before shortening or splitting a text: half a secret is not recognised.
func Text(s string) string {
	if namesKey(s) {
		s = string(WithoutKeys([]byte(s)))
	}
	return replace(s, unnumbered)
}

// Setting is Text that also masks the registered patterns. It is for printing settings, such as a diff or an error about one.
func Setting(s string) string { return Text(Custom(s)) }

// unmistakable is Text for only those credentials that no sentence can be mistaken for: private keys, tokens with a known
// prefix, passwords in URLs, and NAME=VALUE.
func unmistakable(s string) string {
	if namesKey(s) {
		s = string(WithoutKeys([]byte(s)))
	}
	return substitute(s, find(s, maxDecodings, assigned), unnumbered)
}

// A standInFunc returns what replaces a secret.
type standInFunc func(k Kind, value string) string

func unnumbered(k Kind, _ string) string { return standInPrefix + string(k) }

// Args is Text for a component's command line, in which a flag and its value may be two
// arguments. It also masks the values of unknown flags. It returns args itself if they hold no secret.
func Args(args []string) []string {
	if slices.ContainsFunc(args, func(a string) bool { return strings.Contains(a, "\x00") }) {
		args = slices.Clone(args)
		for i, a := range args {
			args[i] = strings.ReplaceAll(a, "\x00", " ")
		}
	}
	line := "\x00" + strings.Join(args, "\x00")
	if clean := Text(line); clean != line {
		args = strings.Split(clean[1:], "\x00")
	}
	return withoutUnknownValues(args)
}

// Lines is Quote for consecutive lines, which a private key or a YAML field may span.
// It returns lines itself if they hold no secret.
func Lines(lines []string) []string {
	text := strings.Join(lines, "\n")
	if clean := Quote(text); clean != text {
		return strings.Split(clean, "\n")
	}
	return lines
}

// HasStandIn reports whether a part of s was redacted. Such a command cannot be run.
func HasStandIn(s string) bool {
	return strings.Contains(s, standInPrefix) && anyStandIn().MatchString(s)
}

// A span is where a text holds a secret. The zero value is none.
type span struct {
	from, to int
	kind     Kind
}

// replace substitutes standIn's result for each credential.
func replace(s string, standIn standInFunc) string {
	return substitute(s, find(s, maxDecodings, prose), standIn)
}

// substitute replaces spans, which may overlap and be in any order.
func substitute(s string, spans []span, standIn standInFunc) string {
	if len(spans) == 0 {
		return s
	}
	slices.SortStableFunc(spans, func(a, b span) int { return a.from - b.from })
	var b strings.Builder
	done := 0
	for _, p := range spans {
		if p.from >= done {
			b.WriteString(s[done:p.from])
			b.WriteString(standIn(p.kind, s[p.from:p.to]))
		}
		done = max(done, p.to)
	}
	b.WriteString(s[done:])
	return b.String()
}

// find returns the credentials of a text; they may overlap. It reads each word once and
// uses no regular expression, because it runs on every log line that is kept.
func find(s string, decodings int, least binding) (spans []span) {
	word, decoded := "", 0 // the last word, and the end of what inEscaped has read
	for i := 0; i < len(s); {
		var found span
		next := i + 1
		switch c := s[i]; {
		case isName(c):
			for next < len(s) && nameBytes[s[next]] {
				next++
			}
			word = s[i:next]
			if !isDigit(c) || isLetter(s[next-1]) || next-i > len("255.255.255.255") { // not a number or an address
				if found = prefixed(s, i, next); found.kind == "" {
					found = named(s, i, next, least)
				}
			}
		case c == '\\' || c == '%':
			if decodings > 0 && i >= decoded && hidesSecret(s, i, word) {
				start := decoded + strings.LastIndexFunc(s[decoded:i], func(r rune) bool { return r <= ' ' || r == '"' }) + 1
				more, end := inEscaped(s, start, decodings, least)
				spans, decoded = append(spans, more...), end
			}
			if c == '\\' {
				next = afterBackslashes(s, i)
			}
		case c == ':':
			if found = inURL(s, i); found.kind == "" {
				found = inAddressFields(s, i, word)
			}
		case c == '@':
			found = inDSN(s, i)
		}
		if found.kind != "" {
			spans = append(spans, found)
			if s[i:next] != "etcdctl" { // its flags, which precede the new user, may hold another password
				next = max(next, resumeAfter(s, found))
			}
		}
		i = next
	}
	return spans
}

// resumeAfter returns where the search goes on after a secret. The last word of a phrase may be the name of the next one,
// as in "password=sesame for api_key: lantern".
func resumeAfter(s string, secret span) int {
	blank := strings.LastIndexByte(s[secret.from:secret.to], ' ')
	if blank < 0 {
		return secret.to
	}
	return secret.from + blank
}

// afterBackslashes skips an escape sequence, however often it was escaped again.
func afterBackslashes(s string, i int) int {
	i = skip(s, i, isBackslash)
	switch c := byteAt(s, i); {
	case c == 'u' && skip(s[:min(len(s), i+5)], i+1, isHex) == i+5:
		return i + 5
	case strings.IndexByte("bfnrt", c) >= 0:
		return i + 1
	}
	return i
}
