package yamljson

import (
	"bytes"
	"slices"
	"unicode/utf8"
)

// Beyond these, a document is left to the general parser.
const (
	maxDepth    = 100
	maxKey      = 1000 // YAML allows 1024 characters
	maxUnsorted = 1000 // keys of a mapping, which are searched for a duplicate
)

// A block converts block mappings and sequences. Its methods return false for whatever
// they are not sure of: comments, anchors, tags, flow style, floats and errors.
type block struct {
	text, out []byte
	pos, eol  int      // the unread part of the current line
	col       int      // of pos; negative at the end of the text
	blanks    int      // empty lines before the current one
	keys      [][]byte // of the open mappings
	depth     int
}

func appendBlock(out, text []byte) ([]byte, bool) {
	if !printable(text) {
		return nil, false
	}
	b := block{text: text, out: out, eol: -1}
	b.nextLine()
	if _, _, isKey := b.key(); b.col < 0 || !isKey && !b.atDash() {
		return nil, false
	}
	ok := b.node(-1) && b.col == endOfText
	return b.out, ok
}

// printable excludes tabs, control characters and the line breaks of Unicode.
func printable(text []byte) bool {
	for i := 0; i < len(text); i++ {
		if c := text[i]; c-' ' < 0x7f-' ' || c == '\n' {
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		if r < 0xa0 || r == 0x2028 || r == 0x2029 || r == 0xfeff || r >= utf8.RuneError && r <= 0xffff {
			return false
		}
		i += size - 1
	}
	return true
}

// Values of col where no line follows.
const (
	endOfText      = -1
	documentMarker = -2
)

// nextLine moves to the first character of the next line that is not empty.
func (b *block) nextLine() {
	for b.blanks = 0; b.eol < len(b.text); b.blanks++ {
		start := b.eol + 1
		b.pos, b.eol = start, b.endOfLine(start)
		b.skipSpaces()
		if b.col = b.pos - start; b.col == 0 && (bytes.HasPrefix(b.rest(), []byte("---")) || bytes.HasPrefix(b.rest(), []byte("..."))) {
			b.col = documentMarker
		}
		if b.pos < b.eol {
			return
		}
	}
	b.col = endOfText
}

func (b *block) endOfLine(from int) int {
	if i := bytes.IndexByte(b.text[from:], '\n'); i >= 0 {
		return from + i
	}
	return len(b.text)
}

func (b *block) skipSpaces() {
	i := b.pos
	for i < b.eol && b.text[i] == ' ' {
		i++
	}
	b.pos = i
}

func (b *block) rest() []byte { return b.text[b.pos:b.eol] }

func (b *block) atDash() bool { return bytes.HasPrefix(b.rest(), []byte("- ")) }

// node converts what begins at pos, within a collection that is indented by parent.
func (b *block) node(parent int) (ok bool) {
	if b.depth++; b.depth > maxDepth {
		return false
	}
	if b.atDash() {
		ok = b.sequence()
	} else if _, _, isKey := b.key(); isKey {
		ok = b.mapping()
	} else {
		ok = b.scalar(parent)
	}
	b.depth--
	return ok
}

func (b *block) sequence() bool {
	col := b.col
	for separator := byte('['); b.col == col && b.atDash(); separator = ',' {
		b.out = append(b.out, separator)
		dash := b.pos
		b.pos++
		b.skipSpaces()
		if b.col += b.pos - dash; b.pos == b.eol || !b.node(col) {
			return false
		}
	}
	b.out = append(b.out, ']')
	return b.col <= col
}

func (b *block) mapping() bool {
	col, outer, sorted := b.col, len(b.keys), true
	for separator := byte('{'); b.col == col; separator = ',' {
		key, size, ok := b.key()
		before := b.keys[outer:]
		sorted = sorted && (len(before) == 0 || bytes.Compare(before[len(before)-1], key) < 0)
		if !ok || !sorted && (len(before) > maxUnsorted || slices.ContainsFunc(before, func(k []byte) bool { return bytes.Equal(k, key) })) {
			return false
		}
		b.keys = append(b.keys, key)
		b.out = append(appendEscaped(append(b.out, separator, '"'), key), '"', ':')
		if b.pos += size; !b.value(col) {
			return false
		}
	}
	b.keys, b.out = b.keys[:outer], append(b.out, '}')
	return b.col < col
}

// value converts what follows the colon of a key.
func (b *block) value(col int) bool {
	if b.skipSpaces(); b.pos < b.eol {
		return b.scalar(col)
	}
	if b.nextLine(); b.col > col || b.col == col && b.atDash() {
		return b.node(col)
	}
	b.out = append(b.out, "null"...)
	return true
}

// key returns the key at pos, and its size with the quotes and the colon.
func (b *block) key() (key []byte, size int, ok bool) {
	line := b.rest()
	colon := indexColon(line)
	if colon <= 0 || colon > maxKey {
		return nil, 0, false
	}
	key = line[:colon]
	if q := key[0]; q == '"' || q == '\'' {
		ok = colon > 1 && key[colon-1] == q && !bytes.ContainsAny(key[1:colon-1], `"'\`)
		return key[1:max(1, colon-1)], colon + 1, ok
	}
	return key, colon + 1, startsPlain(key) && key[colon-1] != ' ' && !hasComment(key) && resolve(key) == aString
}

// indexColon finds the colon that ends a key.
func indexColon(line []byte) int {
	for i, c := range line {
		if c == ':' && (i+1 == len(line) || line[i+1] == ' ') {
			return i
		}
	}
	return -1
}
