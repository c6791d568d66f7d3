package segment

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A margin is a prefix that some tool put before every line: a host name, a line
// number, a border. No tool is known by name. A margin is what nearby lines have in
// common, up to the point where one of them goes on with a log header or a document.
type margin string

const (
	maxMargin  = 200 // bytes
	maxMargins = 64  // that are looked for at a time
	lookahead  = 16  // lines

	// Text with no margin must stay cheap, so after maxTries failures the pauses double, up to retryEvery lines.
	maxTries   = 32
	retryEvery = 8192
)

// agree calls each with the positions in a and b after every field up to which they are
// alike, until it returns false. Any two numbers are alike, and so are runs of spaces.
func agree(a, b string, each func(i, j int) bool) {
	i, j := indentOf(a), indentOf(b)
	for i < min(len(a), maxMargin) && j < len(b) {
		c := a[i]
		switch {
		case isDigit(c) && isDigit(b[j]):
			i, j = i+span(a[i:], isDigit), j+span(b[j:], isDigit)
			continue
		case c != b[j]:
			return
		}
		i, j = i+1, j+1
		if endsField(a[:i]) && !each(i, j) {
			return
		}
		if c == ' ' {
			i, j = i+indentOf(a[i:]), j+indentOf(b[j:])
		}
	}
}

func endsField(s string) bool {
	return strings.IndexByte(" \t:|]", s[len(s)-1]) >= 0 || strings.HasSuffix(s, "│")
}

func isDigit(c byte) bool { return c-'0' < 10 }

func span(s string, in func(byte) bool) (n int) {
	for n < len(s) && in(s[n]) {
		n++
	}
	return n
}

// width returns the length of the margin in a line, or 0 if the line does not have it.
func (m margin) width(line string) (n int) {
	if len(line) < maxMargin && !strings.HasSuffix(line, " ") { // an editor trims a line that has nothing else
		line += string(m[len(m)-1:])
	}
	agree(string(m), line, func(i, j int) bool {
		if i == len(m) {
			n = j
		}
		return true
	})
	return n
}

// cutMargin removes a known margin from a line, and reports whether it had one.
func (s *Scanner) cutMargin(l *line) bool {
	for _, m := range s.margins {
		n := min(m.width(l.text), len(l.text))
		if n == 0 {
			continue
		}
		l.margin, l.text = l.text[:n], l.text[n:]
		if side := strings.TrimSpace(l.margin); side == "│" || side == "|" {
			l.text, l.boxed = strings.TrimRight(strings.TrimSuffix(strings.TrimRight(l.text, " "), side), " "), true
		}
		l.source = logline.Source(l.margin)
		return true
	}
	return false
}

// learnMargin looks for a margin in the current line, which is of no known form, and removes it.
func (s *Scanner) learnMargin() bool {
	if s.margin != "" || s.lines.partial || s.replayed {
		return false
	}
	if s.tries++; s.tries > maxTries && s.tries%retryEvery != 0 && bits.OnesCount(uint(s.tries)) > 1 {
		return false
	}
	width, tested := 0, 0
	for next := range strings.Lines(s.lines.peek(lookahead)) {
		next = logline.Clean(strings.TrimSuffix(next[:min(len(next), 4*maxMargin)], "\n"))
		agree(s.text, next, func(i, j int) bool {
			if width > 0 && i >= width {
				return false
			}
			if i > tested && startsContent(s.text[i:]) || startsContent(next[j:]) && !startsContent(next[indentOf(next):]) {
				width = i
			}
			tested = max(tested, i)
			return true
		})
	}
	if width == 0 || isMessage(s.text[:width]) {
		return false
	}
	s.margins = slices.Insert(s.margins[:min(len(s.margins), maxMargins-1)], 0, margin(strings.Clone(s.text[:width])))
	s.tries = 0
	return s.cutMargin(&s.line)
}

// isMessage tells the start of a message that is repeated, and that relays another one, from a margin.
func isMessage(prefix string) bool {
	const maxLabel = 3                 // words before a colon
	return prefix == "Request log " || // kubectl cluster-info dump goes on with "error: "
		failure().MatchString(prefix) || logline.ParseClean(prefix+"x").Level != logline.NoLevel ||
		strings.HasSuffix(prefix, ": ") && len(strings.Fields(prefix)) > maxLabel
}

var anyTableHeader = lazyregexp.New(`^[A-Z]{3,}(?: [A-Z]+)*(?:\s\s+[A-Z][-A-Z ]*){2,}$`)

// startsContent reports whether a text can only be the start of a program's output.
func startsContent(text string) bool {
	if text == "" || indentOf(text) > 0 {
		return false
	}
	if l := logline.ParseClean(text); l.Format != logline.Text || l.Level >= logline.Error {
		return l.Text == text && (l.Format != logline.Text || text[0] < 'a' || strings.HasPrefix(text, "error: ")) // not a link of a chain
	}
	text = strings.TrimRight(text, " \t│|")
	switch kindOf(text) {
	case none:
		return anyTableHeader().MatchString(text)
	case JSON:
		return text == "{" || text == "[" || strings.HasPrefix(text, `{"apiVersion":`) || strings.HasPrefix(text, `{"kind":`)
	case CSV:
		return false
	}
	return true
}

// maxDeferred bounds the lines of other hosts that wait for the end of a document.
const maxDeferred = 200_000

// postpone keeps the current line for after the document, if it is from another host.
// Tools that run a command on many hosts interleave their lines.
func (d *Document) postpone() bool {
	s := d.s
	if s.margin == "" || s.source.Instance == d.Host || s.lines.partial || len(s.deferred) == maxDeferred {
		return false
	}
	l := s.line
	l.text, l.margin = strings.Clone(l.text), strings.Clone(l.margin)
	l.source = logline.Source(l.margin)
	s.deferred = append(s.deferred, l)
	return true
}

// resume queues the lines that were postponed.
func (s *Scanner) resume() {
	if len(s.deferred) == 0 {
		return
	}
	if s.unread {
		s.deferred, s.unread = append(s.deferred, s.line), false
	}
	s.replay, s.deferred = append(s.deferred, s.replay...), nil
}

// labelled returns where the JSON object starts that a line gives as the result of a
// command, as in `ok: [host] => {`, or 0.
func labelled(line string) int {
	i := strings.Index(line[:min(len(line), maxMargin)], " {")
	if i < 0 || strings.Contains(line[:i], `"`) || !opens(line[i+1:], `"`) {
		return 0
	}
	multiline := strings.HasSuffix(line, "}") && strings.Contains(line, `\n`) && !strings.Contains(line, `"kind"`)
	if strings.HasSuffix(line[:i], "=>") || multiline && !isLog(line) {
		return i + 1
	}
	return 0
}

// HoldsOutput reports whether one of the first lines of a text is a log line, or starts
// something that only a tool prints. YAML and JSON may as well be configuration.
func HoldsOutput(text string) bool {
	for line := range strings.Lines(text[:min(len(text), 4<<10)]) {
		line = strings.TrimSpace(line)
		kind := kindOf(line)
		if kind == Table || kind == Metrics || kind == Health || kind >= EtcdTable && kind != CSV ||
			line != "" && logline.Parse(line).Format != logline.Text {
			return true
		}
	}
	return false
}
