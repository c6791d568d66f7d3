package splice

import (
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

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
	for line := range strings.Lines(src) {
		t.lines = append(t.lines, t.lines[len(t.lines)-1]+len(line))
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

func (t text) lineStart(i int) int { return strings.LastIndexByte(t.src[:i], '\n') + 1 }

func (t text) lineEnd(i int) int {
	if n := strings.IndexAny(t.src[i:], "\r\n"); n >= 0 {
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

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\r' || c == '\n' }

// skip passes over white space and comments.
func (t text) skip(i int) int {
	for ; isSpace(t.at(i)) || t.at(i) == '#'; i++ {
		if t.at(i) == '#' {
			i = t.lineEnd(i) - 1
		}
	}
	return i
}

func (t text) start(n *yaml.Node) int {
	i := t.lines[min(n.Line, len(t.lines))-1]
	for range n.Column - 1 {
		_, size := utf8.DecodeRuneInString(t.src[i:])
		i += size
	}
	return i
}

func (t text) end(n *yaml.Node) int {
	i := t.start(n)
	if t.at(i) == '!' { // a tag
		for i < len(t.src) && !isSpace(t.at(i)) {
			i++
		}
		i = t.skip(i)
	}
	switch quote := t.at(i); {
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
		for _, c := range []byte(n.Value) {
			if !isSpace(c) {
				for isSpace(t.at(i)) {
					i++
				}
				i++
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
