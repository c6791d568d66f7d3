package evidence

import (
	"fmt"

	"github.com/ktriage/ktriage/internal/audit"
	"github.com/ktriage/ktriage/internal/logline"
)

// auditEvent reports whether text is an audit event, and if so counts it. The error
// interpreter sees only the status of a failed request, never the bodies.
func (f *textFile) auditEvent(text string, number int) bool {
	ev, ok := audit.Parse(text)
	if !ok {
		return false
	}
	if ev.Truncated {
		f.truncatedEvents++
		return true
	}
	f.audit.Add(&ev)
	l := logline.Line{Text: ev.Verb, At: ev.At, Format: logline.Structured, Level: logline.Info, Number: number}
	// A health probe fails on every start, and its event does not say why.
	if ev.Code >= 500 && ev.Resource+ev.Message != "" || ev.Code == 429 {
		l.Level, l.Text = logline.Error, fmt.Sprintf("%s %s: HTTP %d: %s", ev.Verb, clip(ev.Path()), ev.Code, clipMessage(ev.Message))
	}
	f.add(l)
	return true
}

// auditLines takes audit events out of a file before it is split into documents.
// Without a file it only drops them.
type auditLines struct{ file *textFile }

func (auditLines) Starts(text string) bool {
	_, ok := audit.Parse(text)
	return ok
}

func (a auditLines) Take(line string, number int) bool {
	if a.file == nil {
		return a.Starts(line)
	}
	return a.file.auditEvent(line, number)
}
