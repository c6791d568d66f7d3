package timeline

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/function"
)

// Repeated is the history of a source that keeps only a count with the first and
// the last time, as an Event does. If the mean pause is long, each occurrence is
// an episode. The caller sets Until.
func Repeated(first, last time.Time, count int) History {
	if first.IsZero() || count < 2 || !first.Before(last) {
		return History{Episodes: []Episode{{First: last, Last: last}}}
	}
	h := History{Episodes: []Episode{{First: first, Last: last}}, Rhythm: last.Sub(first) / time.Duration(count-1)}
	if h.Rhythm > 2*Settle {
		h.Earlier = count - 1
		if count < Recurrent {
			h.Rhythm = 0 // one pause is no rhythm
		}
	}
	return h
}

// Measured dates a verdict on metrics. One that rests on the lifetime of a process,
// because there is no second sample, is undated, and marked [function.SinceStartup].
func Measured(v *checks.Verdict, b checks.Basis) *checks.Verdict {
	if b == checks.OverLifetime {
		return Date(v.Flag(function.SinceStartup), History{})
	}
	return v
}
