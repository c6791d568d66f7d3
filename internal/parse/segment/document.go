package segment

import (
	"io"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Document is a run of lines of one Kind. Reading it yields the text that the
// tool printed, without wrappers. Lines that do not belong to it come out blank, so
// that line n of the document is line Line+n-1 of the file.
type Document struct {
	Kind    Kind
	Line    int // of its first line in the file
	Command Command
	Host    string // that printed it, if a prefix names one

	// Known once it has been read:
	Repeated   bool // it ended where the same metrics began again
	Duplicates int  // series that it has more than once; the first sample is kept
	Broken     int  // the first line that looks like a sample but is none; 0 if there is none
	// At is the time in the envelope of its last line. It is zero without one, and in year 0 if that has no year.
	At time.Time

	s               *Scanner
	quoted, wrapped bool
	indent          int
	separator       rune // of a table that was saved as CSV
	accepts         grammar
	outdented       bool // the current line is indented less than the first
	strays          int  // consecutive foreign lines
	pending         string
	newline         bool // is due after pending
	done            bool
	json            jsonState
}

// maxStrays is how many foreign lines, such as a command's standard error, may
// interrupt a document.
const maxStrays = 20

func (d *Document) start(text string) {
	text = text[d.indent:]
	if d.Kind == Table {
		d.separator = tableSeparator(text)
	}
	d.done = d.accepts(d, text) == last
	d.queue(text)
}

func (d *Document) queue(text string) {
	if d.separator != 0 {
		text = spaced(text, d.separator)
	}
	if d.Kind == Table || d.Kind == Describe {
		text = restoreApostrophes(text)
	}
	d.pending, d.newline = text, !d.s.lines.partial || d.Kind != JSON && d.Kind != YAML
	if d.Kind == JSON {
		d.done = d.json.closes(text, d.newline)
	}
}

// Read implements io.Reader. If the file breaks off within the document, it returns that error.
func (d *Document) Read(p []byte) (int, error) {
	n := 0
	for n < len(p) {
		switch {
		case d.pending != "":
			c := copy(p[n:], d.pending)
			n, d.pending = n+c, d.pending[c:]
		case d.newline:
			p[n], d.newline = '\n', false
			n++
		case d.advance():
		case n > 0:
			return n, nil
		case !d.done && d.s.Err() != nil:
			return 0, d.s.Err()
		default:
			return 0, io.EOF
		}
	}
	return n, nil
}

// discard skips what the reader left.
func (d *Document) discard() {
	for {
		if d.s.lines.partial && !d.s.unread && (d.Kind == JSON || d.Kind == YAML) {
			d.s.lines.skipRest()
		}
		if !d.advance() {
			return
		}
	}
}

// advance queues the next line, or the next piece of a long one.
func (d *Document) advance() bool {
	s := d.s
	if d.done {
		return false
	}
	if s.lines.partial && (d.Kind == JSON || d.Kind == YAML) {
		piece, ok := s.lines.next()
		d.queue(logline.Clean(piece))
		return ok
	}
	if !s.advance() {
		return false
	}
	if s.margins != nil && s.margin == "" && d.Host != "" { // the first line of another host
		s.learnMargin()
	}
	if d.postpone() {
		d.pending, d.newline = "", true
		return true
	}
	text := s.text
	if d.quoted {
		text, _ = unquote(text)
	}
	outer, at := text, time.Time{}
	if d.wrapped {
		l := logline.ParseClean(text)
		text, at = l.Text, l.At
	}
	escaped := d.wrapped && text == outer // it lacks the envelope of the other lines
	indent := indentOf(text)
	d.outdented = indent < d.indent || escaped
	body := strings.TrimSpace(text)
	if body == "" || isElision(body) {
		d.pending, d.newline = "", true
		return true
	}
	text = text[min(indent, d.indent):]
	decision := end
	if nested := indent > d.indent && d.Kind <= YAML && !escaped; nested || !isBoundary(body) {
		text = trimClosingFence(text)
		decision = d.accepts(d, text)
	}
	if decision == stray {
		if d.strays++; d.strays > maxStrays || recognise(body) != none && !isLog(body) {
			decision = end
		}
	} else {
		d.strays = 0
	}
	switch decision {
	case end:
		s.unread, d.done = true, true
		return false
	case stray:
		s.log(logline.ParseClean(outer))
		text = ""
	case drop:
		text = ""
	case last:
		d.done = true
	}
	if text != "" && !at.IsZero() {
		d.At = at
	}
	d.queue(text)
	return true
}

// isBoundary reports whether a trimmed line is a fence, a prompt, a quotation or the header that tail gives a file.
func isBoundary(line string) bool {
	if _, fenced := cutMarkup(line); fenced || line[0] == '>' || strings.HasPrefix(line, "==> ") && strings.HasSuffix(line, " <==") {
		return true
	}
	if strings.HasPrefix(line, "# HELP ") || strings.HasPrefix(line, "# TYPE ") {
		return false
	}
	_, prompt := parsePrompt(line)
	return prompt
}

func isLog(line string) bool {
	l := logline.ParseClean(line)
	return l.Format != logline.Text || l.Level >= logline.Error || !l.At.IsZero() || l.Emitter != ""
}
