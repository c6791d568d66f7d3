// Package logline parses one line of a log: it removes the envelopes that log
// shippers and viewers add, then reads the header that the program itself wrote.
//
// Parse runs on every line of multi-gigabyte bundles, so the common formats are
// parsed without regular expressions and without allocating.
package logline

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
)

// A Level is the severity that a line declares.
type Level int

// The levels, in rising order. Debug lines are Info, panics are Fatal.
const (
	NoLevel Level = iota
	Info
	Warning
	Error
	Fatal
)

// A Format is the syntax in which a program wrote a line.
type Format int

// The formats.
const (
	Text       Format = iota // no known header: command output, a continuation line, prose
	Klog                     // Kubernetes components, as text or JSON
	Zap                      // etcd 3.4 and later
	Capnslog                 // etcd 3.4 and earlier
	Logrus                   // k3s, RKE2, containerd; also logfmt
	Kernel                   // dmesg, or the kernel's journal entries
	Event                    // the message of a Kubernetes Event
	Status                   // a status condition, container state or table cell
	Structured               // another format with a level, such as controller-runtime's
)

// MaxLength is how many bytes of a line's text are kept.
const MaxLength = 32 << 10

// A Line is one message with what is known about its origin. Its strings may
// share memory with a large read buffer: clone those that are kept.
type Line struct {
	Text     string    // as the program wrote it, header included, envelopes removed
	At       time.Time // zero if unknown; in year 0 if the format has no year
	Level    Level
	Format   Format
	Emitter  string // the program or container, if an envelope or a prompt names it
	Instance string // the pod or host, if an envelope names it
	Number   int    // in the original file, from 1; 0 if unknown

	Partial bool // the container runtime continues it on the next line
	Syslog  bool // a syslog envelope gave Emitter and Instance, which is a host
	InPod   bool // a prefix gave Instance and Emitter, which are a pod and its container

	// SinceBoot is the time since the host's boot, if a prefix gives it as dmesg does.
	SinceBoot time.Duration

	// Zone is the UTC offset of the line's syslog envelope, if its own time reveals one.
	Zone time.Duration

	// Of an Event or a Status.
	Object string // "pod/namespace/name" or "node/name"; empty if unknown
	Node   string // of its pod, if the evidence shows that
	Reason string
	Count  int       // how often an Event occurred; 0 means once
	Since  time.Time // when it first occurred; zero if unknown
	Aged   bool      // it is known how long before the Events were listed that was
	Holds  bool      // the object's status shows it, or the failure that it explains
	Repair string    // what shows that the object has recovered or is gone

	// If either is set, Text is ktriage's own wording and is only displayed.
	State *State // of a Status
	Entry string // the catalogue entry that a tool's measurement is reported under
	// Entities fill in that entry's text and commands. It is a pointer to keep Line comparable.
	Entities *map[string]string

	body int // where the message starts in Text
}

// maxEnvelopes bounds nesting. Each prefix counts: grep's, a timestamp, a syslog tag.
const maxEnvelopes = 10

// Parse reads one line. It never fails: a line of no known format is Text, and
// keeps its indentation.
func Parse(s string) Line { return ParseClean(Clean(s)) }

// ParseClean is Parse for a line that has already been through Clean.
func ParseClean(s string) Line {
	var l Line
	for range maxEnvelopes {
		t := trimLeft(s)
		if t == "" {
			break
		}
		if l.header(t) {
			if inner, ok := l.relayed(t); ok {
				s = inner
				continue
			}
			s = t
			break
		}
		inner, ok := l.unwrap(t)
		if !ok {
			l.headerless(t)
			break
		}
		s = inner
		if l.Format == Zap || l.Format == Klog || l.Format == Structured { // a JSON line
			break
		}
	}
	if len(s) > MaxLength {
		s = redact.Quote(s)
	}
	if len(s) > MaxLength { // an error chain ends with its cause
		s = strings.ToValidUTF8(s[:MaxLength/2]+"…"+s[len(s)-MaxLength/2+len("…"):], "")
	}
	l.Text = s
	return l
}

// Plain returns Text with the quotes and backslashes of a structured line unescaped.
func (l Line) Plain() string { return l.unescape(l.Text) }

// Message returns Plain without the header (level, time, source location). A JSON
// line is returned whole, because its fields are part of the message.
func (l Line) Message() string {
	return l.unescape(trimLeft(l.Text[min(l.body, len(l.Text)):]))
}

var unescaper = strings.NewReplacer(`\"`, `"`, `\\`, `\`)

func (l Line) unescape(s string) string {
	if l.Format == Text || strings.IndexByte(s, '\\') < 0 {
		return s
	}
	return unescaper.Replace(s)
}

// setTime records a time. The innermost one wins, unless it lacks the year.
func (l *Line) setTime(t time.Time) {
	if !t.IsZero() && (t.Unix() > 0 || l.At.Unix() <= 0) {
		if !l.At.IsZero() && l.At.Unix() <= 0 {
			l.Zone, _ = ZoneBetween(l.At, t)
		}
		l.At = t
	}
}

// ZoneBetween returns the UTC offset that makes a local time without a year the
// same moment as t, if one does.
func ZoneBetween(local, t time.Time) (time.Duration, bool) {
	const step, widest, delay = 15 * time.Minute, 14 * time.Hour, 5 * time.Second
	if t.Unix() > 0 {
		local = local.AddDate(t.Year(), 0, 0)
	}
	d := local.Sub(t)
	if zone := d.Round(step); zone.Abs() <= widest && (d-zone).Abs() <= delay {
		return zone, true
	}
	return 0, false
}

func trimLeft(s string) string {
	for len(s) > 0 && (s[0] == ' ' || s[0] == '\t') {
		s = s[1:]
	}
	return s
}

// word splits s at its first space or tab, which it drops.
func word(s string) (first, rest string) {
	for i := range len(s) {
		if s[i] == ' ' || s[i] == '\t' {
			return s[:i], s[i+1:]
		}
	}
	return s, ""
}

func isDigit(c byte) bool { return c-'0' < 10 }

// digits counts the digits at the start of s.
func digits(s string) int {
	n := 0
	for n < len(s) && isDigit(s[n]) {
		n++
	}
	return n
}

// hasShape reports whether s starts like pattern, in which 0 stands for any digit.
func hasShape(s, pattern string) bool {
	if len(s) < len(pattern) {
		return false
	}
	for i := range len(pattern) {
		if p := pattern[i]; p != s[i] && (p != '0' || !isDigit(s[i])) {
			return false
		}
	}
	return true
}
