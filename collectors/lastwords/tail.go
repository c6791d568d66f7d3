package lastwords

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Tail is the end of a process's log.
type Tail struct {
	Path  string    `json:"path"`
	Last  time.Time `json:"last,omitzero"` // when the last line was written
	Lines []string  `json:"lines"`         // freed of their carrier, oldest first
}

// isFatal reports whether a program exits after writing the line.
func isFatal(text string) bool {
	l := logline.Parse(text)
	return interpret.IsFatal(anyComponent, &l) || flagError().MatchString(l.Text)
}

// flagError matches what Go's flag package prints before etcd's usage and exit (flag/flag.go, parseOne).
var flagError = lazyregexp.New(`^(invalid (boolean )?value ".*" for (flag )?-\S+: |flag provided but not defined: -|flag needs an argument: -)`)

// anyComponent includes the messages of every control-plane component.
const anyComponent = interpret.K3s

// Of returns what a part of the control plane said of those lines, where a service
// that starts it passes that on: k0s.
func (t Tail) Of(component string) Tail {
	out := Tail{Path: t.Path}
	for _, l := range t.Lines {
		if !strings.Contains(l, " component="+component+" ") && !strings.HasSuffix(l, " component="+component) {
			continue
		}
		x := logs.Parse([]byte(l))
		out.Lines = append(out.Lines, x.Text)
		if !x.At.IsZero() {
			out.Last = x.At
		}
	}
	return out
}

// About returns the last error that the log has of something, by its name.
func (t Tail) About(name string) string {
	for _, l := range slices.Backward(t.Lines) {
		if x := logline.Parse(l); x.Format == logline.Klog && x.Level == logline.Error && strings.Contains(l, name) {
			return cut(x.Message(), maxQuoted)
		}
	}
	return ""
}

// Died returns the last line by which the program says why it ended; of a
// service, or else what systemd says of it.
func (t Tail) Died() string {
	by := ""
	for _, l := range slices.Backward(t.Lines) {
		if isFatal(l) {
			return cut(logline.Parse(l).Message(), maxQuoted)
		}
		if by == "" && strings.Contains(l, ".service: Main process exited") {
			by = plain(l)
		}
	}
	return by
}

// A Cause is why a component ended, or cannot serve, as it says itself.
type Cause string

// The causes.
const (
	BadFlag     Cause = "flag"
	PortTaken   Cause = "port"
	NoSpace     Cause = "space"
	FileMissing Cause = "file"
	CertExpired Cause = "expired"
	CertRefused Cause = "refused"
	EtcdAway    Cause = "etcd"
	DataDamaged Cause = "data"
	NoMemory    Cause = "memory"
	APIAway     Cause = "api"
	CannotSetUp Cause = "setup" // one of its controllers
)

// causes lists the classes of the error catalogue, the most specific first.
var causes = []Cause{
	BadFlag, PortTaken, NoSpace, DataDamaged, FileMissing, CertExpired, CertRefused, CannotSetUp, NoMemory, EtcdAway, APIAway,
}

// Why returns the most specific cause that the last lines report, and its line.
func (t Tail) Why() (Cause, string) {
	var scanner interpret.Scanner
	best, said := len(causes), ""
	for _, line := range slices.Backward(t.Lines) {
		for _, class := range scanner.Classes(line) {
			if i := slices.Index(causes[:best], Cause(class)); i >= 0 {
				best, said = i, line
			}
		}
	}
	if best == len(causes) {
		return "", ""
	}
	return causes[best], plain(said)
}

// End tells why the process ended, by the line that it ended with; the cause is empty
// if that is none of those known. Unlike Why it does not go by what was said before:
// a process that runs on after an error did not end for it.
func (t Tail) End() (Cause, string) {
	i := len(t.Lines) - 1
	for i >= 0 && !isFatal(t.Lines[i]) {
		i--
	}
	if i < 0 {
		return Tail{Lines: t.Lines[max(0, len(t.Lines)-1):]}.Why()
	}
	cause, _ := Tail{Lines: t.Lines[i : i+1]}.Why()
	return cause, plain(t.Lines[i])
}

// Says reports whether one of the last lines tells of the cause, and gives it.
func (t Tail) Says(want Cause) (string, bool) {
	var scanner interpret.Scanner
	for _, line := range slices.Backward(t.Lines) {
		if slices.Contains(scanner.Classes(line), string(want)) {
			return plain(line), true
		}
	}
	return "", false
}

const maxQuoted = 600

// grpcError is what a client of etcd met, within what it says around it.
var grpcError = lazyregexp.New(`desc = "(.+?)"`)

// plain is a line's message and error, without its header and other fields, cut.
func plain(s string) string {
	l := logline.Parse(s)
	s = interpret.Sentence(&l)
	if m := grpcError().FindStringSubmatch(s); m != nil {
		s = m[1]
	}
	return cut(s, maxQuoted)
}

// lastLines is how many lines of a log are kept: what a component says before
// it ends, with its usage in between.
const lastLines = 60

// maxLine is what is kept of a line.
const maxLine = 1024

// CutLine redacts a line and cuts it to what is kept of it.
func CutLine(s string) string { return cut(s, maxLine) }

// cut redacts a text, and takes out the middle of a long one: the end of a chain
// of errors tells most.
func cut(s string, most int) string {
	if s = redact.Quote(s); len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most/3], "") + "…" + strings.ToValidUTF8(s[len(s)-most*2/3:], "")
}

// Read reads the end of a log, which may begin in the middle of a line.
func Read(path string, b []byte) Tail {
	t := Tail{Path: path}
	fatal := "" // kept even above a long stack trace or usage text
	for line := range strings.Lines(string(b)) {
		l := logs.Parse([]byte(redact.Quote(strings.TrimRight(line, "\r\n"))))
		if strings.TrimSpace(l.Text) == "" {
			continue
		}
		if !l.At.IsZero() {
			t.Last = l.At
		}
		switch {
		case isFatal(l.Text):
			fatal = CutLine(l.Text)
		case l.Kind != logs.Other: // the log goes on
			fatal = ""
		}
		t.Lines = append(t.Lines, CutLine(l.Text))
		if len(t.Lines) > 2*lastLines {
			t.Lines = append(t.Lines[:0], t.Lines[lastLines:]...)
		}
	}
	t.Lines = redact.Lines(t.Lines)
	if n := len(t.Lines); n > lastLines {
		t.Lines = t.Lines[n-lastLines:]
	}
	if fatal != "" && !slices.Contains(t.Lines, fatal) {
		t.Lines[0] = fatal
	}
	return t
}
