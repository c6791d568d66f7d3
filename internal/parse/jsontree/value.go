// Package jsontree reads large JSON documents one value at a time.
//
// A value is scanned once into an index, from which any number of Go types can be
// decoded. encoding/json scans its input twice for each type, which is most of the
// time that a list of 150,000 pods takes.
package jsontree

import (
	"encoding/json"
	"errors"
	"io"
	"iter"
	"unicode/utf8"
)

// MaxNodes is how many keys and values are indexed. etcd stores no object over 1.5 MiB, which
// is less than half of that.
const MaxNodes = 500_000

// maxDepth is the limit of encoding/json.
const maxDepth = 10_000

// A Value is a valid JSON value. It refers to the text that it was parsed from.
type Value struct {
	*tree
	at int32
}

// A tree has the keys and values of a text in the order in which they begin.
type tree struct {
	text  []byte
	nodes []node
	count int // of all keys and values, of which nodes has up to MaxNodes
}

type node struct {
	start, end int32
	next       int32 // the node after this one and its children
	plain      bool  // a string that needs no unquoting
	key        bool
}

// A Parser indexes one text after another in the same memory.
type Parser struct{ tree tree }

// Parse indexes a text that is one value. The Value is valid until the next call.
func (p *Parser) Parse(text []byte) (Value, error) {
	t := &p.tree
	end, err := t.parse(text)
	if err == nil && skipSpace(text, end) < len(text) {
		err = errSyntax
	}
	if err != nil {
		return Value{}, explain(text, err)
	}
	return Value{tree: t}, nil
}

// Raw returns the text of the value.
func (v Value) Raw() []byte { return v.text[v.nodes[v.at].start:v.nodes[v.at].end] }

// Oversized reports whether the value has more than MaxNodes. Only Raw can then be used.
func (v Value) Oversized() bool { return v.count > MaxNodes }

// Nodes returns how many keys and values the value has.
func (v Value) Nodes() int { return v.count }

// Has reports whether the value is an object with the given key.
func (v Value) Has(key string) bool {
	for k := range v.members() {
		if string(k.unquoted()) == key {
			return true
		}
	}
	return false
}

// Strings yields every member at any depth whose value is a string.
func (v Value) Strings() iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		for i := v.at; i < v.nodes[v.at].next; i++ {
			if value := (Value{v.tree, i + 1}); v.nodes[i].key && value.first() == '"' && !yield(Value{v.tree, i}.unquoted(), value.unquoted()) {
				return
			}
		}
	}
}

func (v Value) first() byte { return v.text[v.nodes[v.at].start] }

func (v Value) members() iter.Seq2[Value, Value] {
	return func(yield func(key, value Value) bool) {
		for i := v.at + 1; v.first() == '{' && i < v.nodes[v.at].next; i = v.nodes[i+1].next {
			if !yield(Value{v.tree, i}, Value{v.tree, i + 1}) {
				return
			}
		}
	}
}

func (v Value) elements() iter.Seq[Value] {
	return func(yield func(Value) bool) {
		for i := v.at + 1; i < v.nodes[v.at].next && yield(Value{v.tree, i}); {
			i = v.nodes[i].next
		}
	}
}

// unquoted returns the content of a string.
func (v Value) unquoted() []byte {
	raw := v.Raw()
	if v.nodes[v.at].plain {
		return raw[1 : len(raw)-1]
	}
	var s string
	json.Unmarshal(raw, &s) // it is valid
	return []byte(s)
}

var errSyntax = errors.New("syntax error")

// explain lets encoding/json say what is wrong with a text.
func explain(text []byte, err error) error {
	if errors.Is(err, errSyntax) {
		if known := json.Unmarshal(text, new(json.RawMessage)); known != nil {
			return known
		}
	}
	return err
}

// parse indexes the value at the start of text, and returns where it ends.
func (t *tree) parse(text []byte) (int, error) {
	t.text, t.nodes, t.count = text, t.nodes[:0], 0
	return t.value(skipSpace(text, 0), 0)
}

func (t *tree) add(n node) {
	if t.count++; t.count <= MaxNodes {
		t.nodes = append(t.nodes, n)
	}
}

func (t *tree) value(start, depth int) (end int, err error) {
	if start == len(t.text) {
		return 0, io.ErrUnexpectedEOF
	}
	at, plain := len(t.nodes), false
	switch c := t.text[start]; c {
	case '{', '[':
		t.add(node{start: int32(start)})
		if end, err = t.children(start+1, c+2, depth+1); at < len(t.nodes) {
			t.nodes[at].end, t.nodes[at].next = int32(end), int32(len(t.nodes))
		}
		return end, err
	case '"':
		end, plain, err = scanString(t.text, start)
	default:
		end, err = scanLiteral(t.text, start)
	}
	t.add(node{start: int32(start), end: int32(end), next: int32(at + 1), plain: plain})
	return end, err
}

// children reads the members or elements up to the closing bracket.
func (t *tree) children(i int, closing byte, depth int) (_ int, err error) {
	text := t.text
	if depth > maxDepth {
		return 0, errSyntax
	}
	if i = skipSpace(text, i); i < len(text) && text[i] == closing {
		return i + 1, nil
	}
	for {
		if closing == '}' {
			if err := expect(text, i, '"'); err != nil {
				return 0, err
			}
			end, plain, err := scanString(text, i)
			if err != nil {
				return 0, err
			}
			t.add(node{start: int32(i), end: int32(end), plain: plain, key: true})
			i = skipSpace(text, end)
			if err := expect(text, i, ':'); err != nil {
				return 0, err
			}
			i = skipSpace(text, i+1)
		}
		if i, err = t.value(i, depth); err != nil {
			return 0, err
		}
		if i = skipSpace(text, i); i < len(text) && text[i] == closing {
			return i + 1, nil
		}
		if err := expect(text, i, ','); err != nil {
			return 0, err
		}
		i = skipSpace(text, i+1)
	}
}

func expect(text []byte, i int, c byte) error {
	switch {
	case i == len(text):
		return io.ErrUnexpectedEOF
	case text[i] != c:
		return errSyntax
	}
	return nil
}

func skipSpace(text []byte, i int) int {
	for i < len(text) && (text[i] == ' ' || text[i] == '\n' || text[i] == '\t' || text[i] == '\r') {
		for i++; i+4 <= len(text) && string(text[i:i+4]) == "    "; { // half of kubectl's output is indentation
			i += 4
		}
	}
	return i
}

func scanString(text []byte, start int) (end int, plain bool, err error) {
	plain = true
	for i := start + 1; i < len(text); i++ {
		switch c := text[i]; {
		case c > '"' && c < utf8.RuneSelf && c != '\\':
		case c == '"':
			if !plain && !json.Valid(text[start:i+1]) {
				return 0, false, errSyntax
			}
			return i + 1, plain, nil
		case c < ' ':
			return 0, false, errSyntax
		case c == '\\':
			plain = false
			i++
		case c >= utf8.RuneSelf:
			plain = false
		}
	}
	return 0, false, io.ErrUnexpectedEOF
}

// scanLiteral reads a number, true, false or null.
func scanLiteral(text []byte, start int) (int, error) {
	end, digits := start, true
	for ; end < len(text); end++ {
		c := text[end]
		if c >= 'a' && c <= 'z' || c == 'E' || c == '+' || c == '-' || c == '.' {
			digits = false
		} else if c < '0' || c > '9' {
			break
		}
	}
	switch word := text[start:end]; {
	case digits && (len(word) == 1 || len(word) > 1 && word[0] != '0'),
		string(word) == "true", string(word) == "false", string(word) == "null", json.Valid(word):
		return end, nil
	case end == len(text):
		return 0, io.ErrUnexpectedEOF
	}
	return 0, errSyntax
}
