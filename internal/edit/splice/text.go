package splice

import (
	"encoding/json"
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

// lineBreaks are the characters at which the YAML parser ends a line. CRLF is one break.
const lineBreaks = "\n\r\u0085\u2028\u2029"

// A text is the source of parsed nodes, which know only where they start.
type text struct {
	src, eol string
	lines    []int // the offset of each
	json     bool
}

func newText(src string) text {
	t := text{src: src, eol: "\n", lines: []int{0}, json: json.Valid([]byte(src))}
	if 2*strings.Count(src, "\r\n") > strings.Count(src, "\n") {
		t.eol = "\r\n"
	}
	for i, r := range src {
		if strings.ContainsRune(lineBreaks, r) && !strings.HasPrefix(src[i:], "\r\n") {
			t.lines = append(t.lines, i+utf8.RuneLen(r))
		}
	}
	return t
}

func (t text) replace(from, to int, with string) string {
	return t.src[:from] + with + t.src[max(from, to):]
}

func (t text) at(i int) byte {
	if i >= len(t.src) {
		return 0
	}
	return t.src[i]
}

func (t text) lineStart(i int) int { return t.lines[sort.SearchInts(t.lines, i+1)-1] }

// nextLine returns the start of the line after that of i, or the end of the text.
func (t text) nextLine(i int) int {
	if n := sort.SearchInts(t.lines, i+1); n < len(t.lines) {
		return t.lines[n]
	}
	return len(t.src)
}

func (t text) lineEnd(i int) int {
	if n := strings.IndexAny(t.src[i:], lineBreaks); n >= 0 {
		return i + n
	}
	return len(t.src)
}

func (t text) startsLine(i int) bool { return strings.TrimSpace(t.src[t.lineStart(i):i]) == "" }

// indent returns the white space that leads to the column of i.
func (t text) indent(i int) string {
	return strings.Map(func(r rune) rune {
		if r == '\t' {
			return r
		}
		return ' '
	}, t.src[t.lineStart(i):i])
}

const whiteSpace = " \t" + lineBreaks

func (t text) skipSpace(i int) int {
	return len(t.src) - len(strings.TrimLeft(t.src[min(i, len(t.src)):], whiteSpace))
}

// skip passes over white space and comments.
func (t text) skip(i int) int {
	for i = t.skipSpace(i); t.at(i) == '#'; {
		i = t.skipSpace(t.lineEnd(i))
	}
	return i
}

func (t text) start(n *yaml.Node) int {
	if n.Line > len(t.lines) {
		return len(t.src)
	}
	i := t.lines[n.Line-1]
	for range n.Column - 1 {
		_, size := utf8.DecodeRuneInString(t.src[i:])
		i += size
	}
	return i
}

// afterTag returns where a node's tag ends, or where the node starts if it has none.
func (t text) afterTag(n *yaml.Node) int {
	i := t.start(n)
	if t.at(i) != '!' {
		return i
	}
	if length := strings.IndexAny(t.src[i:], whiteSpace); length >= 0 {
		return i + length
	}
	return len(t.src)
}

// isBarePair reports whether a node is a map without braces in a flow list, as in [a: 1].
func (t text) isBarePair(n *yaml.Node) bool {
	isPair := n.Kind == yaml.MappingNode && len(n.Content) == 2
	return isPair && n.Style&yaml.FlowStyle != 0 && t.at(t.skip(t.afterTag(n))) != '{'
}

// isOmitted reports whether a node has no text, apart from a tag.
func isOmitted(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Value == "" && n.Style&^yaml.TaggedStyle == 0
}

func (t text) end(n *yaml.Node) int {
	i := t.skip(t.afterTag(n))
	switch quote := t.at(i); {
	case isOmitted(n):
		i = t.afterTag(n)
	case t.isBarePair(n):
		if i = t.end(n.Content[1]); t.at(i) == ':' { // the parser puts an omitted value before the colon
			i++
		}
	case n.Kind != yaml.ScalarNode:
		if i++; len(n.Content) > 0 {
			i = t.end(n.Content[len(n.Content)-1])
		}
		if n.Style&yaml.FlowStyle != 0 {
			if i = t.skip(i); t.at(i) == ',' {
				i = t.skip(i + 1)
			}
			i++
		}
	case n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0:
		for i++; i < len(t.src) && (t.at(i) != quote || quote == '\'' && t.at(i+1) == quote); i++ {
			if t.at(i) == quote || quote == '"' && t.at(i) == '\\' {
				i++
			}
		}
		i++
	default:
		if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
			i = t.lineEnd(i)
		}
		// Folding changes only white space.
		for _, r := range n.Value {
			if !strings.ContainsRune(whiteSpace, r) {
				i = t.skipSpace(i) + utf8.RuneLen(r)
			}
		}
	}
	return min(i, len(t.src))
}

// inline writes a value on one line, in the given quotes if it is a string.
func (t text) inline(v any, style yaml.Style, flow bool) string {
	s, ok := v.(string)
	if ok && !t.json && style&yaml.DoubleQuotedStyle == 0 && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) }) {
		if style&yaml.SingleQuotedStyle != 0 {
			return "'" + strings.ReplaceAll(s, "'", "''") + "'"
		}
		// The encoder also quotes what the kubelet's YAML 1.1 would take for a boolean, such as "on".
		if b, _ := yaml.Marshal(s); string(b) == s+"\n" && !(flow && strings.ContainsAny(s, ",[]{}:?")) {
			return s
		}
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // Rewrite checks the result
	return strings.TrimSpace(b.String())
}
