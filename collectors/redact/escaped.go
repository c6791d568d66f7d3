package redact

import (
	"net/url"
	"strconv"
	"strings"
)

// maxDecodings covers a URL in a redirect in JSON, and bounds the work on %252525….
const maxDecodings = 3

// unescape returns the character that %XX or \u00XX at i stands for, and the end of that escape, or s[i] and i+1.
// Backslashes and control characters stay encoded: they would change where a string or a line ends.
func unescape(s string, i int) (c byte, next int) {
	at := i + 1
	if s[i] == '\\' {
		at = afterBackslashes(s, i) - 2
	}
	if (s[i] == '%' || at > i && strings.HasSuffix(s[i:at], `\u00`)) && isHex(byteAt(s, at)) && isHex(byteAt(s, at+1)) {
		if n, _ := strconv.ParseUint(s[at:at+2], 16, 8); n >= ' ' && n <= '~' && n != '\\' {
			return byte(n), at + 2
		}
	}
	return s[i], i + 1
}

// hidesSecret reports whether an escape at i is the "@" of a URL or binds the word before it, a secret's name,
// to a value. Other escapes are common in clean lines, and decoding allocates.
func hidesSecret(s string, i int, word string) bool {
	c, next := unescape(s, i)
	return next > i+1 && (c == '@' || c == '%' && strings.HasPrefix(s[next:], "40") ||
		strings.IndexByte(`=:"' %`, c) >= 0 && strings.HasSuffix(s[:i], word) && classify(strings.TrimLeft(word, "0123456789")) != harmless)
}

// inEscaped decodes s once from an index to the end of its line or JSON string, and returns
// the credentials in that text as spans of s, and where it stopped.
func inEscaped(s string, from, decodings int, least binding) (spans []span, end int) {
	var plain []byte
	var origin []int // of each byte of plain
	quotes := 0      // decoded ones, which must not pair with those of an enclosing string
	for end = from; end < len(s) && s[end] >= ' '; {
		c, next := unescape(s, end)
		if at := skip(s, end, isBackslash); byteAt(s, at) == '"' {
			if (at-end)%2 == 0 || quotes > 0 {
				break
			}
			next = at + 1
		} else if c == '\\' {
			next = at
		}
		if c == '"' {
			quotes++
		}
		plain, origin = append(plain, c), append(origin, end)
		for end++; c == '\\' && end < next; end++ { // the rest of the run, and a quote that it escapes
			plain, origin = append(plain, s[end]), append(origin, end)
		}
		end = next
	}
	origin = append(origin, end)
	spans = find(string(plain), decodings-1, least)
	for i, p := range spans {
		spans[i].from, spans[i].to = origin[p.from], origin[p.to]
	}
	return spans, end
}

// escapedValue returns the value of a parameter in a URL that is itself escaped, if "%3D" is at i. It ends at "%26",
// whatever else it holds once it is decoded.
func escapedValue(s string, i int) (start, end int) {
	if !hasPrefixFold(s[i:], "%3D") || strings.HasPrefix(s[i+len("%3D"):], "%22") {
		return 0, 0
	}
	start = i + len("%3D")
	value, _, _ := strings.Cut(s[start:min(len(s), start+maxUserinfo)], "%26")
	end = bareEnd(s[:start+len(value)], start)
	if plain, err := url.PathUnescape(s[start:end]); err == nil && plain != "" && isPlaceholder(plain) {
		return 0, 0
	}
	return start, end
}
