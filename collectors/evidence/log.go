package evidence

import (
	"cmp"
	"time"
)

// dateLogs puts logs whose lines have no year into theirs: first those that tell
// it somewhere, then the others by what is dated then, or else by when the files
// were written.
func (e *Evidence) dateLogs(newest time.Time) {
	for i := range e.logs {
		if l := &e.logs[i]; l.Year != 0 {
			l.Date(time.Time{})
			e.logged(l.Last)
		}
	}
	ref := e.latest
	if e.given {
		ref = e.At
	}
	if period := cmp.Or(e.until, e.since); !period.IsZero() {
		ref = period.AddDate(0, 6, 0) // the nearest year
	}
	if ref.IsZero() {
		ref = newest
	}
	for i := range e.logs {
		l := &e.logs[i]
		if l.Year != 0 {
			continue
		}
		if guess := l.Date(ref); guess && l.Last.After(e.latest) {
			e.noYear = true
		}
		e.logged(l.Last)
	}
	// An application's log may have been saved at any time, so it does not make the objects older.
	if e.observed.IsZero() {
		return
	}
	latest := e.observed
	for _, l := range e.logs {
		if (len(l.Emitters)+len(l.Hits) > 0 || podLogPath().MatchString(l.Path())) && l.Last.After(latest) {
			latest = l.Last
		}
	}
	e.latest = latest
}
