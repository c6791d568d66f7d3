package yamljson

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// A Part is one item of a list, or the members of the document before or after its items.
// It is valid until the next one.
type Part struct {
	Item       bool
	Line       int // in the document, from 0
	Text, JSON []byte
}

// A SyntaxError is invalid YAML.
type SyntaxError struct{ error }

// maxAnchors bounds the bytes of earlier items that are kept because an alias may refer to them.
const maxAnchors = 64 << 10

type splitter struct {
	each    func(Part) error
	part    Part
	indent  int  // of the dashes of the items; negative before the first
	kyaml   bool // the items are in KYAML's flow style
	anchors []byte
}

// Split converts a document in parts, so that a list takes no more memory than its largest
// item. The items are those under the top-level key "items", or the document's own.
// A part of more than limit bytes is ErrTooLarge.
func Split(r io.Reader, limit int, each func(Part) error) error {
	in, s := bufio.NewReaderSize(r, 64<<10), splitter{each: each}
	for number, whole := 0, true; ; {
		line, err := in.ReadSlice('\n')
		if whole {
			var err error
			if line, err = s.begin(line, number); err != nil {
				return err
			}
			number++
		}
		if s.part.Text = append(s.part.Text, line...); len(s.part.Text) > limit {
			return ErrTooLarge
		}
		switch whole = err == nil; {
		case whole, errors.Is(err, bufio.ErrBufferFull):
		case errors.Is(err, io.EOF):
			return s.flush("", false, number)
		default:
			return err
		}
	}
}

// begin ends the current part if a line starts another. It returns what belongs to the part of the line.
func (s *splitter) begin(line []byte, number int) ([]byte, error) {
	indent := 0
	for indent < len(line) && line[indent] == ' ' {
		indent++
	}
	body := line[indent:]
	if s.part.Item && s.indent >= 0 && indent > s.indent || len(body) == 0 || body[0] == '\n' || body[0] == '#' || body[0] == '\'' {
		return line, nil // kubectl does not indent the quotation mark that closes a string after a newline
	}
	dash := bytes.HasPrefix(body, []byte("- ")) || string(body) == "-\n"
	switch {
	case !s.part.Item && string(line) == "  items: [{\n" && bytes.HasPrefix(s.part.Text, []byte("{")):
		s.kyaml, s.indent = true, indent
		return []byte("{\n"), s.flush("}", true, number)
	case s.kyaml && s.part.Item:
		return []byte("{\n"), s.flush("}", string(body) == "}, {\n", number)
	case !s.part.Item && string(line) == "items:\n":
		s.indent = -1
		return nil, s.flush("", true, number+1)
	case dash && (number == 0 || s.part.Item && (s.indent < 0 || s.indent == indent)):
		s.indent = indent
		return line, s.flush("", true, number)
	case s.part.Item:
		return line, s.flush("", false, number)
	}
	return line, nil
}

// flush passes on the current part, and starts the next.
func (s *splitter) flush(closing string, item bool, number int) (err error) {
	p := s.part
	p.Text = append(p.Text, closing...)
	p.JSON, err = Append(p.JSON[:0], p.Text)
	s.part = Part{Item: item, Line: number, Text: p.Text[:0], JSON: p.JSON}
	if p.Item && !s.kyaml {
		p.JSON, err = s.onlyItem(p, err)
	}
	switch {
	case errors.Is(err, ErrTooLarge):
		return err
	case err != nil && p.Line > 0:
		return SyntaxError{fmt.Errorf("after its line %d: %w", p.Line, err)}
	case err != nil:
		return SyntaxError{err}
	case string(p.JSON) == "null": // only empty lines and comments
		return nil
	}
	return s.each(p)
}

// onlyItem returns the item of a sequence of one. If that could not be converted, it may have
// an alias of an earlier item.
func (s *splitter) onlyItem(p Part, err error) ([]byte, error) {
	anchors := s.anchors
	if len(anchors)+len(p.Text) <= maxAnchors && bytes.Contains(p.Text, []byte(" &")) {
		s.anchors = append(anchors, p.Text...)
	}
	if err == nil {
		return bytes.TrimSuffix(bytes.TrimPrefix(p.JSON, []byte("[")), []byte("]")), nil
	}
	var items []json.RawMessage
	j, again := Append(nil, append(anchors[:len(anchors):len(anchors)], p.Text...))
	if again != nil || json.Unmarshal(j, &items) != nil || len(items) == 0 {
		return nil, err
	}
	return items[len(items)-1], nil
}
