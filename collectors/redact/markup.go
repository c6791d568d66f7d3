package redact

import (
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// inMarkup finds the value of the name s[from:to] as an XML element, or in an escaped URL.
func inMarkup(s string, from, to int, c class) span {
	if c != password && c != token && c != secretOrName {
		return span{}
	}
	start, end := escapedValue(s, to)
	if rest := s[to:min(len(s), to+maxUserinfo)]; end == 0 && strings.Contains(rest, s[from:to]) {
		if at := element().FindStringSubmatchIndex(rest); at != nil && rest[at[6]:at[7]] == s[from:to] {
			start, end = to+max(at[2], at[4]), to+max(at[3], at[5])
		}
	}
	if end == 0 && namesProperty(s, from, to) {
		if at := property().FindStringSubmatchIndex(s[to:min(len(s), to+maxUserinfo)]); at != nil {
			start, end = to+at[2], to+at[3]
		}
	}
	if start >= end || isPlaceholder(s[start:end]) || isPath(s[start:end]) {
		return span{}
	}
	if c == secretOrName && !(setting{key: s[from:to], value: s[start:end], how: assigned}).holdsSecretItself() {
		return span{}
	}
	if hasSuffixFold(s[from:to], "token") {
		return span{start, end, Token}
	}
	return span{start, end, Password}
}

// Go writes the brackets as escapes in JSON, and HTML as entities.
const opening, closing = `(?:<|\\+u003c|(?:&|\\+u0026)lt;)`, `(?:>|\\+u003e|(?:&|\\+u0026)gt;)`

// element matches an XML element from the end of its name, and captures its CDATA or text, and the name in its closing tag.
// A quotation mark that can end a JSON string ends the search.
var element = lazyregexp.New(`^(?: [\w:]+=\\*"[^"\n]*")*` + closing +
	`(?:` + opening + `!\[CDATA\[((?:[^"\n]|"\w)*?)\]\]` + closing + `|((?:[^<"\n]|"[^<,:}\]\s])*?))` + opening + `/(?:[\w.-]+:)?([\w.-]+)`)

// namesProperty reports whether s[from:to] may be the text of an element, or the last attribute of a tag.
func namesProperty(s string, from, to int) bool {
	next := byteAt(s, to+quoteLength(s, to))
	return !isBlank(byteAt(s, from-1)) && strings.IndexByte(`<>\&`, next) >= 0
}

// property captures X from the end of KEY in <entry key="KEY">X</entry> and <name>KEY</name><value>X</value>.
var property = lazyregexp.New(`^(?:\\*["']|` + opening + `/(?:name|key)` + closing + `(?:\s|\\+[nrt])*` + opening + `(?:value|string))` +
	closing + `([^<"\\\n]+?)` + opening + `/(?:entry|property|param|setting|value|string)`)
