package yamljson

import (
	"bytes"
	"errors"
	"strconv"
	"strings"
)

// scalar converts the scalar at pos, and moves to the line after it.
func (b *block) scalar(parent int) bool {
	switch line := trimSpaces(b.rest()); {
	case string(line) == "{}", string(line) == "[]":
		b.out = append(b.out, line...)
		b.nextLine()
		return true
	case string(line) == "|", string(line) == "|-":
		return b.literal(parent, len(line) == 1)
	case line[0] == '"', line[0] == '\'':
		return b.quoted(line[0])
	default:
		return startsPlain(line) && b.plain(parent)
	}
}

func (b *block) plain(parent int) bool {
	start := len(b.out)
	b.out = append(b.out, '"')
	for {
		line := trimSpaces(b.rest())
		if line[0] == '#' || indexColon(line) >= 0 || hasComment(line) {
			return false
		}
		b.out = appendEscaped(b.out, line)
		if b.nextLine(); b.col <= parent {
			break
		}
		b.fold(" ")
	}
	switch word := b.out[start+1:]; resolve(word) {
	case aString:
		b.out = append(b.out, '"')
	case sameInJSON:
		b.out = append(b.out[:start], word...)
	default:
		return false
	}
	return true
}

// fold joins two lines of a scalar: with a space, or with the empty lines between them.
func (b *block) fold(space string) {
	if b.blanks == 0 {
		b.out = append(b.out, space...)
	}
	b.newlines(b.blanks)
}

func (b *block) newlines(n int) {
	for range n {
		b.out = append(b.out, `\n`...)
	}
}

func (b *block) quoted(quote byte) bool {
	b.out = append(b.out, '"')
	for b.pos++; b.col >= 0; {
		line, space := b.rest(), " "
		end := len(trimSpaces(line))
		for i := 0; i < end; i++ {
			switch c := line[i]; {
			case c == '\'' && quote == c && i+1 < end && line[i+1] == c:
				b.out = append(b.out, c)
				i++
			case c == quote:
				b.out = append(b.out, '"')
				b.nextLine()
				return i+1 == end
			case c == '\\' && quote == '"' && i+1 == len(line):
				space = ""
			case c == '\\' && quote == '"':
				size := b.escape(line[i:])
				if size == 0 {
					return false
				}
				i += size - 1
			case c == '\\', c == '"':
				b.out = append(b.out, '\\', c)
			default:
				b.out = append(b.out, c)
			}
		}
		b.nextLine()
		b.fold(space)
	}
	return false
}

// escape converts an escape sequence and returns its size, or 0.
func (b *block) escape(s []byte) int {
	switch s[1] {
	case ' ':
		b.out = append(b.out, ' ')
	case '"', '\\', 'n', 't', 'r', 'b', 'f':
		b.out = append(b.out, s[:2]...)
	default:
		return 0
	}
	return 2
}

// literal converts a "|" scalar, which keeps its last newline unless it is "|-".
func (b *block) literal(parent int, keepNewline bool) bool {
	start := b.eol + 1
	if b.nextLine(); b.col <= parent || b.blanks > 0 {
		return false
	}
	b.out = append(b.out, '"')
	indent, breaks := b.col, 0
	for ; start < len(b.text); start = b.eol + 1 {
		end := b.endOfLine(start)
		line := b.text[start:end]
		if len(trimSpaces(line[:min(indent, len(line))])) > 0 {
			break
		}
		if len(line) > indent {
			b.newlines(breaks)
			b.out, breaks = appendEscaped(b.out, line[indent:]), 0
		}
		if b.eol = end; end < len(b.text) {
			breaks++
		}
	}
	if keepNewline {
		b.newlines(min(breaks, 1))
	}
	b.out = append(b.out, '"')
	b.nextLine()
	return true
}

func trimSpaces(s []byte) []byte {
	for len(s) > 0 && s[len(s)-1] == ' ' {
		s = s[:len(s)-1]
	}
	return s
}

func startsPlain(s []byte) bool {
	if c := s[0]; c >= 'a' && c <= 'z' {
		return true
	}
	return strings.IndexByte("-?:,[]{}#&*!|>'\"%@`", s[0]) < 0 || s[0] == '-' && len(s) > 1 && s[1] != ' '
}

func hasComment(s []byte) bool {
	return bytes.IndexByte(s, '#') >= 0 && bytes.Contains(s, []byte(" #"))
}

func appendEscaped(out, s []byte) []byte {
	from := 0
	for i, c := range s {
		if c == '"' || c == '\\' {
			out, from = append(append(out, s[from:i]...), '\\'), i
		}
	}
	return append(out, s[from:]...)
}

// A meaning is what an unquoted scalar is in YAML 1.1.
type meaning int

const (
	aString    meaning = iota
	sameInJSON         // true, false, null or a decimal integer
	another
)

// resolve follows resolve.go of go.yaml.in/yaml/v2, which leaves timestamps as strings.
func resolve(s []byte) meaning {
	switch string(s) {
	case "true", "false", "null", "0":
		return sameInJSON
	case "y", "Y", "yes", "Yes", "YES", "True", "TRUE", "on", "On", "ON", "n", "N", "no", "No", "NO", "False", "FALSE", "off", "Off", "OFF",
		"~", "Null", "NULL", "<<", ".nan", ".NaN", ".NAN", ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF", "-.inf", "-.Inf", "-.INF":
		return another
	case ".": // in every managedFields
		return aString
	}
	if c := s[0]; (c < '0' || c > '9') && c != '+' && c != '-' && c != '.' {
		return aString
	}
	digits, dots, signs := 0, 0, 0
	for _, c := range s {
		switch {
		case c >= '0' && c <= '9':
			digits++
		case c == '.':
			dots++
		case c == '-' || c == '+':
			signs++
		case (c|0x20 < 'a' || c|0x20 > 'f') && c|0x20 != 'x' && c|0x20 != 'o' && c != '_':
			return aString
		}
	}
	switch {
	case digits == len(s) && s[0] != '0' && digits <= 18:
		return sameInJSON
	case dots > 1 || signs > 2: // addresses and UIDs
		return aString
	}
	word := strings.ReplaceAll(string(s), "_", "")
	_, err := strconv.ParseFloat(word, 64)
	if prefix := strings.ToLower(strings.TrimLeft(word, "+-")); errors.Is(err, strconv.ErrSyntax) &&
		!strings.HasPrefix(prefix, "0x") && !strings.HasPrefix(prefix, "0o") && !strings.HasPrefix(prefix, "0b") {
		return aString
	}
	return another
}
