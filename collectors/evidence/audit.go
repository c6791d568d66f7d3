package evidence

import (
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/audit"
	"github.com/ktriage/ktriage/internal/parse/logline"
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
	f.turn.wait()
	if f.audit.Add(&ev) {
		f.recognised = true
		return true
	}
	l := logline.Line{Text: ev.Verb, At: ev.At, Format: logline.Structured, Level: logline.Info, Number: number}
	// A health probe fails on every start, and its event does not say why.
	if ev.Code >= 500 && ev.Resource+ev.Message != "" || ev.Code == 429 {
		l.Level, l.Text = logline.Error, fmt.Sprintf("%s %s: HTTP %d: %s", ev.Verb, clip(ev.Path()), ev.Code, clipMessage(ev.Message))
	}
	if f.auditFrom.IsZero() || ev.At.Before(f.auditFrom) {
		f.auditFrom = ev.At
	}
	if ev.At.After(f.auditTo) {
		f.auditTo = ev.At
	}
	if ev.Code != 429 {
		f.add(l)
	} else if f.recognised = true; len(f.throttled) < maxThrottled {
		f.throttled = append(f.throttled, l)
	}
	return true
}

const maxThrottled = 500

// flushThrottled passes on the 429s of a log that is too brief for a rate. In a longer one some
// are routine, and the audit checks judge their rate.
func (f *textFile) flushThrottled() {
	if f.auditTo.Sub(f.auditFrom) < time.Minute {
		for _, l := range f.throttled {
			f.add(l)
		}
	}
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
	return strings.IndexByte(line, '{') >= 0 && a.file.auditEvent(line, number)
}
