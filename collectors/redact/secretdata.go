package redact

import (
	"encoding/base64"
	"strings"
)

// contextLength bounds how much text around a value is read.
const contextLength = 400

// secretData finds the values of a Secret, however short or plain they are: below data or stringData
// in JSON, YAML and Go's syntax, and after kubectl's --from-literal. Their keys stay.
func secretData(s string) (spans []span) {
	for at := 0; ; {
		n := strings.Index(s[at:], "ata")
		if n < 0 {
			return append(spans, literals(s)...)
		}
		at += n + len("ata")
		start := at - len("data")
		isStringData := hasSuffixFold(s[:at], "stringData")
		if isStringData {
			start = at - len("stringData")
		}
		colon := at + quoteLength(s, at)
		startsWord := !isAlnum(byteAt(s, start-1)) || byteAt(s, start-2) == '\\'
		if !hasSuffixFold(s[:at], "data") || !startsWord || (byteAt(s, colon) != ':' && byteAt(s, colon) != '=') {
			continue
		}
		values := mappingValues(s, start, skip(s, colon+1, isBlank))
		if len(values) == 0 {
			continue
		}
		at = values[len(values)-1].to
		// A ConfigMap has data too, and a patch does not always say what it is for.
		around := strings.ToLower(s[max(0, start-contextLength):min(len(s), at+contextLength)])
		ofSecret := isStringData || strings.Contains(around, "secret")
		for _, p := range values {
			if v := s[p.from:p.to]; v != "" && !hasPrefixFold(v, "redacted") && (ofSecret || isEncodedText(v)) {
				spans = append(spans, p)
			}
		}
	}
}

// mappingValues returns the values of the mapping at i, whose name starts at another index.
func mappingValues(s string, name, i int) []span {
	for _, opening := range [...]string{"{", "map[string][]byte{", "map[string][]uint8{", "map[string]string{", "map[string]interface {}{", "map["} {
		if strings.HasPrefix(s[i:], opening) {
			return flowValues(s, i+len(opening))
		}
	}
	indent := name - len(strings.TrimRight(s[:name], " "))
	return blockValues(s, i, indent)
}

// flowValues reads KEY:VALUE pairs up to the end of their mapping, or to the first thing that is none.
func flowValues(s string, i int) (values []span) {
	for {
		i = skipSpace(s, i)
		quote := quoteLength(s, i)
		colon := skip(s, i+quote, isName) + quote
		if colon == i+2*quote || byteAt(s, colon) != ':' {
			return values
		}
		i = skip(s, colon+1, isBlank)
		from, to := i, i
		switch {
		case quoteLength(s, i) > 0:
			from, to, _ = valueAt(s, i, quote > 0)
			i = to + quoteLength(s, to)
		case strings.HasPrefix(s[i:], "[]uint8{"), strings.HasPrefix(s[i:], "[]byte{"), quote == 0 && byteAt(s, i) == '[':
			if from++; byteAt(s, from) == ']' && isLetter(byteAt(s, from+1)) {
				from = min(len(s), skip(s, from+1, isAlnum)+1)
			}
			to = skip(s, from, func(c byte) bool { return isHex(c) || c == 'x' || c == ' ' || c == ',' })
			i = min(len(s), to+1)
		case quote > 0: // null, which deletes a key
			i = skip(s, i, isAlnum)
		case strings.HasPrefix(s[i:], "map["):
			return values
		default:
			for !breaks(s, to) && strings.IndexByte(",]}", s[to]) < 0 {
				to++
			}
			i = to
		}
		if values = append(values, span{from, to, Password}); byteAt(s, i) == ',' {
			i++
		}
	}
}

// blockValues reads the lines of YAML after i that are indented further than their parent.
func blockValues(s string, i, parentIndent int) (values []span) {
	keyIndent := 0
	for {
		n := lineBreakLength(s, i)
		start := skip(s, i+n, isBlank)
		indent := strings.Count(s[i+n:start], " ")
		if n == 0 || indent <= parentIndent {
			return values
		}
		if keyIndent == 0 {
			keyIndent = indent
		}
		if indent == keyIndent { // otherwise it is a line of a block scalar
			if start = skip(s, start, isName); byteAt(s, start) != ':' {
				return values
			}
			start = skip(s, start+1, isBlank)
		}
		from, to, quoted := valueAt(s, start, false)
		for !quoted && to < len(s) && lineBreakLength(s, to) == 0 && byteAt(s, skip(s, to, isBackslash)) != '"' {
			to = max(to+1, skip(s, to, isBackslash))
		}
		if i = to; quoted {
			i += quoteLength(s, to)
		}
		if strings.Trim(s[from:to], "|>+-") != "" {
			values = append(values, span{from, to, Password})
		}
	}
}

// lineBreakLength returns the length of the newline at i, which may be escaped, or 0.
func lineBreakLength(s string, i int) int {
	if at := skip(s, i, isBackslash); at < len(s) && (s[at] == '\n' || (at > i && s[at] == 'n')) {
		return at + 1 - i
	}
	return 0
}

// isEncodedText reports whether a value is the base64 of printable ASCII.
func isEncodedText(v string) bool {
	plain, err := base64.StdEncoding.DecodeString(v)
	return err == nil && len(plain) > 3 && all(string(plain), func(c byte) bool { return c == '\n' || (c >= ' ' && c <= '~') })
}

// literals finds the values of --from-literal=KEY=VALUE, unless they are a ConfigMap's.
func literals(s string) (spans []span) {
	const flag = "--from-literal"
	for at := 0; ; {
		n := strings.Index(s[at:], flag)
		if n < 0 {
			return spans
		}
		at += n + len(flag)
		how, start := bind(s, at-len(flag), at)
		before := lineBefore(s, at, contextLength)
		if how < argument || strings.LastIndex(before, "create configmap") > strings.LastIndex(before, "create secret") {
			continue
		}
		key, to, quoted := valueAt(s, start, false)
		from := skip(s, key, isName) + 1
		if byteAt(s, from-1) != '=' {
			continue
		}
		if !quoted {
			from, to, _ = valueAt(s, from, false)
		}
		if from < to && !isPlaceholder(s[from:to]) {
			spans, at = append(spans, span{from, to, Password}), to
		}
	}
}
