package jsontree

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

// ErrTooLong means that a value is over the limit of its Stream.
var ErrTooLong = errors.New("the value is too long")

// An Error is invalid JSON, ErrTooLong, or the error of the reader.
type Error struct{ Err error }

func (e Error) Error() string { return e.Err.Error() }
func (e Error) Unwrap() error { return e.Err }

// A Stream reads JSON in memory that is bounded by its largest value. The caller
// descends into a value with Members or Elements, or takes it whole with Next.
type Stream struct {
	r     io.Reader
	limit int
	err   error // of r
	buf   []byte
	pos   int
	tree  tree

	lines, counted int // newlines before buf[counted]
}

// NewStream returns a Stream that holds no value of more than limit bytes.
func NewStream(r io.Reader, limit int) *Stream { return &Stream{r: r, limit: limit} }

// Peek returns the first byte of the next value. At the end of the input the error is io.EOF.
func (s *Stream) Peek() (byte, error) {
	for {
		if s.pos = skipSpace(s.buf, s.pos); s.pos < len(s.buf) {
			return s.buf[s.pos], nil
		}
		if s.err != nil {
			return 0, Error{s.err}
		}
		s.fill()
	}
}

// Line returns the line of the next value, counted from 0.
func (s *Stream) Line() int {
	s.Peek() // an error comes again
	s.count()
	return s.lines
}

func (s *Stream) count() {
	s.lines, s.counted = s.lines+bytes.Count(s.buf[s.counted:s.pos], []byte{'\n'}), s.pos
}

// Next reads one value, which is valid until the Stream is used again.
func (s *Stream) Next() (Value, error) {
	if _, err := s.inner(); err != nil {
		return Value{}, err
	}
	for {
		text := s.buf[s.pos:]
		end, err := s.tree.parse(text)
		short := errors.Is(err, io.ErrUnexpectedEOF)
		if short {
			end = len(text)
		}
		switch {
		case end > s.limit:
			return Value{}, Error{ErrTooLong}
		case end == len(text) && s.err == nil: // a number may go on, too
			s.fill()
		case short && !errors.Is(s.err, io.EOF):
			return Value{}, Error{s.err}
		case err != nil:
			return Value{}, Error{explain(text, err)}
		default:
			s.pos += end
			return Value{tree: &s.tree}, nil
		}
	}
}

// Elements reads an array. It calls each before every element, which each must read.
func (s *Stream) Elements(each func() error) error { return s.children('[', ']', each) }

// Members reads an object. It calls each after every key, and each must read the value.
func (s *Stream) Members(each func(key string) error) error {
	return s.children('{', '}', func() error {
		if c, err := s.inner(); err == nil && c != '"' {
			return unexpected(c, '"')
		}
		key, err := s.Next()
		if err != nil {
			return err
		}
		name := string(key.unquoted())
		if err := s.take(':'); err != nil {
			return err
		}
		return each(name)
	})
}

func (s *Stream) children(opening, closing byte, each func() error) error {
	for before := opening; ; before = ',' {
		if before != opening && s.skip(closing) {
			return nil
		}
		if err := s.take(before); err != nil {
			return err
		}
		if before == opening && s.skip(closing) {
			return nil
		}
		if err := each(); err != nil {
			return err
		}
	}
}

func (s *Stream) skip(want byte) bool {
	c, _ := s.Peek() // an error comes again
	if c == want {
		s.pos++
	}
	return c == want
}

func (s *Stream) take(want byte) error {
	c, err := s.inner()
	if err == nil && !s.skip(want) {
		return unexpected(c, want)
	}
	return err
}

func unexpected(got, want byte) error {
	return Error{fmt.Errorf("invalid character %q, want %q", got, want)}
}

// inner is Peek where the input must not end.
func (s *Stream) inner() (byte, error) {
	c, err := s.Peek()
	if err != nil && errors.Is(err, io.EOF) {
		return 0, Error{io.ErrUnexpectedEOF}
	}
	return c, err
}

// fill reads at least as much again as is unread, so that scanning a value anew takes linear
// time in all. The buffer starts small because most documents are.
func (s *Stream) fill() {
	const least, usual = 2 << 10, 256 << 10
	s.count()
	unread := s.buf[s.pos:]
	if size := max(least, min(2*cap(s.buf), usual), min(2*len(unread), s.limit+least)); size > cap(s.buf) {
		s.buf = make([]byte, size)
	}
	s.buf, s.pos, s.counted = append(s.buf[:0], unread...), 0, 0
	for len(s.buf) < cap(s.buf) && s.err == nil {
		var n int
		n, s.err = s.r.Read(s.buf[len(s.buf):cap(s.buf)])
		s.buf = s.buf[:len(s.buf)+n]
	}
}
