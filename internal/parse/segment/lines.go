package segment

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// MaxLine is how much of a line is read at once. JSON and YAML lines may be longer;
// of any other line the rest is dropped and counted in Scanner.LongLines.
const MaxLine = 256 << 10

// A lineReader returns lines as substrings of a block, so that reading costs one
// allocation per block rather than one per line.
type lineReader struct {
	r       io.Reader
	buf     []byte // read, but not yet in block
	block   string // whole lines, or a piece of a long one
	err     error
	partial bool // the last result was a piece of a line that goes on
	ended   bool // the last result ended with a newline
}

func (r *lineReader) next() (line string, ok bool) {
	if r.block == "" && !r.fill() {
		r.partial = false
		return "", false
	}
	line, r.block, r.ended = strings.Cut(r.block, "\n")
	r.partial = !r.ended && (r.err == nil || len(r.buf) > 0)
	return strings.TrimSuffix(line, "\r"), true
}

func (r *lineReader) fill() bool {
	for searched := 0; ; r.read() {
		end := len(r.buf)
		switch i := bytes.LastIndexByte(r.buf[searched:], '\n'); {
		case i >= 0:
			end = searched + i + 1
		case r.err == nil && end < MaxLine:
			searched = end
			continue
		case bytes.Count(r.buf, []byte{'\r'}) > 1: // lines that end in CR alone
			copy(r.buf, bytes.ReplaceAll(r.buf, []byte{'\r'}, []byte{'\n'}))
			end = bytes.LastIndexByte(r.buf, '\n') + 1
		case r.err == nil:
			for end--; end > MaxLine-utf8.UTFMax && !utf8.RuneStart(r.buf[end]); {
				end--
			}
		}
		r.block = string(r.buf[:end])
		r.buf = r.buf[:copy(r.buf, r.buf[end:])]
		return end > 0
	}
}

// read appends to buf, which starts small because most files are.
func (r *lineReader) read() {
	if size := cap(r.buf); size < 64<<10 || len(r.buf) == size {
		r.buf = append(make([]byte, 0, min(MaxLine, max(4<<10, 2*size))), r.buf...)
	}
	var n int
	n, r.err = r.r.Read(r.buf[len(r.buf):cap(r.buf)])
	r.buf = r.buf[:len(r.buf)+len(dropNULs(r.buf[len(r.buf):][:n]))]
}

// dropNULs removes what a power loss or logrotate's copytruncate leaves in a log. A
// run of them can be far longer than MaxLine.
func dropNULs(b []byte) []byte {
	i := bytes.IndexByte(b, 0)
	if i < 0 {
		return b
	}
	return b[:i+len(slices.DeleteFunc(b[i:], func(c byte) bool { return c == 0 }))]
}

// peek returns up to n whole lines, which next is still to return.
func (r *lineReader) peek(n int) string {
	end := 0
	for ; n > 0 && end < MaxLine; n-- {
		if end == len(r.block) {
			before := r.block
			more := r.fill()
			if r.block = before + r.block; !more {
				break
			}
		}
		i := strings.IndexByte(r.block[end:], '\n')
		if i < 0 {
			return r.block
		}
		end += i + 1
	}
	return r.block[:end]
}

// skipRest drops the rest of a long line without allocating.
func (r *lineReader) skipRest() {
	for r.partial = false; ; r.read() {
		_, rest, found := bytes.Cut(r.buf, []byte{'\n'})
		if r.buf = r.buf[:copy(r.buf, rest)]; found || r.err != nil {
			return
		}
	}
}
