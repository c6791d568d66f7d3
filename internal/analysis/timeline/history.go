package timeline

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

const (
	// missed is how many repetitions an error must skip before silence counts.
	// A back-off at most doubles its pause.
	missed = 3
	// Settle is the shortest silence that counts: three default windows.
	Settle = 30 * time.Second
	// forgotten is the silence after which irregular trouble has ended, whatever its interval, and the
	// longest that regular trouble may be overdue. It outlasts a night.
	forgotten = 12 * time.Hour
	// nightly is that for evenly spaced episodes. A nightly job runs within it.
	nightly = 26 * time.Hour
	// StallHold is how long stalls that came in quick succession are expected back (heuristic).
	StallHold = 10 * time.Minute
	// Recurrent is the number of episodes from which trouble is expected back.
	Recurrent = 3
)

// Floating marks a finding whose times come from ages, such as LAST SEEN, in files that do not
// say when they were saved. They cannot be compared with the times of a log.
const Floating c.Flag = "floating"

// Recalled marks a finding that rests on the past of counters and objects. Its check may also have one on the present.
const Recalled c.Flag = "recalled"

// Weak marks a recalled finding that cannot account for present trouble, other than an exit:
// it is slight, or its end is approximate or too recent to be sure of.
const Weak c.Flag = "weak"

// Resumed marks a finding about the exits of a process that is running and healthy now, but may exit again.
const Resumed c.Flag = "resumed"

// JustBegan marks a state that the last sample shows and the first does not. It may be over in a moment, and a stall that
// causes it may not be counted yet.
const JustBegan c.Flag = "just-began"

// Terminated marks the message of a process that it has received SIGTERM.
const Terminated c.Flag = "terminated"

// Running names the programs that the same input shows to have run, on the cluster's only node, while a message was logged.
const Running c.Key = "running"

// An Episode is a run of occurrences with no long pause.
type Episode struct {
	First, Last time.Time
	Approximate bool // it was at some time in between
}

// A History is what one source says about when a condition held.
type History struct {
	Episodes []Episode // oldest first; none if the source has no times
	Earlier  int       // episodes before those, which the source only counts
	// Until is how far the same source is known to go on. Other sources say nothing about its silence.
	Until time.Time
	// Rhythm is the longest pause to expect while the condition lasts: between
	// two lines of a log, or two restarts of a crash loop.
	Rhythm time.Duration
	// Paused is set if the condition is known not to hold now, however short the silence.
	Paused bool
	// Resumed is set if the process whose exits these are has been healthy for a while.
	Resumed bool
	// Hold is the least silence that ends recurring trouble, unless that is regular and has missed its turns.
	Hold time.Duration
	// Standing is set if the condition is reported once and then holds, so that silence says nothing.
	Standing bool
	// Holds is what shows that the condition is present now, if anything does.
	Holds string
	// Repair is what shows success after the last episode, if anything does.
	Repair string
	// Relapses is how often the condition came back after such a success, within its last episode.
	Relapses int
}

// Course decides whether the condition is still happening.
func (h History) Course() c.Course {
	n := len(h.Episodes)
	var x c.Course
	if n > 0 {
		x.Last = h.Episodes[n-1].Last
		if n += h.Earlier; h.Earlier == 0 {
			x.First = h.Episodes[0].First
		}
	}
	x.Episodes = n
	silence := h.Until.Sub(x.Last)
	silent := h.Paused || !h.Standing && silence > max(Settle, missed*h.Rhythm)
	pattern := PatternOf(h.Episodes, h.Earlier)
	switch {
	case h.Holds != "":
		x.Phase, x.Reason = c.PhaseOngoing, h.Holds
	case h.Repair != "" && h.Relapses >= Recurrent && !silent:
		x.Phase, x.Reason, x.Episodes = c.PhaseRecurring, fmt.Sprintf("it came back %d times after recovering", h.Relapses), n+h.Relapses
	case h.Repair != "":
		x.Phase, x.Reason = c.PhaseEnded, h.Repair
	case n == 0:
		x.Phase, x.Reason = c.PhaseUndated, "the input does not say when this happened"
	case n >= Recurrent && (!silent || silence <= h.patience(pattern)):
		x.Phase, x.Reason = c.PhaseRecurring, pattern.String()+"; "+pattern.outlook(h.Until)
		x.Dormant = silent
	case silent && (silence < Settle || h.Episodes[len(h.Episodes)-1].Approximate):
		x.Phase, x.Reason = c.PhaseEnded, "a later measurement is normal"
	case silent:
		x.Phase, x.Reason = c.PhaseEnded, "it did not come back in the following "+checks.Span(silence)
	case silence <= Settle:
		x.Phase, x.Reason = c.PhaseOngoing, "nothing shows a recovery"
	default:
		x.Phase, x.Reason = c.PhaseOngoing, "there is no sign of a repair in the following "+checks.Span(silence)
	}
	return x
}

// patience is the silence after which recurring trouble has ended.
func (h History) patience(p Pattern) time.Duration {
	switch {
	case p.Regular:
		return min(missed*p.Period, p.Period+forgotten)
	case p.Period > 0, len(h.Episodes) < Recurrent: // the source may not say how they are spaced
		return max(h.Hold, min(missed*h.interval(), nightly))
	}
	return max(h.Hold, min(missed*h.interval(), forgotten))
}

// interval is the median time from the start of one episode to that of the next.
func (h History) interval() time.Duration {
	all := gaps(h.Episodes)
	if len(all) == 0 {
		return 0
	}
	return all[(len(all)-1)/2]
}

// Date gives a warning or critical verdict its course. One that has ended becomes advice.
func Date(v *checks.Verdict, h History) *checks.Verdict {
	if n := len(h.Episodes); n > 0 {
		v.Episodes = h.intervals()
		v.Observation.During = v.Episodes[n-1]
	}
	if v.Status.Bad() {
		SetCourse((*checks.Finding)(v), h.Course())
	}
	if v.Status.Bad() && h.Resumed {
		v.Flag(Resumed)
	}
	return v
}

// Recall adds earlier episodes to a finding that holds now.
func Recall(f *checks.Finding, h History) {
	f.Episodes = h.intervals()
	if x, own := h.Course(), &f.Observation.Course; x.Phase == c.PhaseRecurring && own.Phase == "" {
		own.Reason, own.Episodes = "current state; "+x.Reason, x.Episodes
	}
}

func (h History) intervals() (out []c.Interval) {
	for _, e := range h.Episodes {
		out = append(out, c.Interval{From: e.First, To: e.Last, Approximate: e.Approximate})
	}
	return out
}

// Since dates a condition of the present state whose start is known.
func Since(v *checks.Verdict, start time.Time) *checks.Verdict {
	v.Observation.Course.First = start
	return v.During(start, time.Time{})
}

// SetCourse records the course of a finding. One that has ended becomes advice, and a dormant one a warning.
func SetCourse(f *checks.Finding, x c.Course) {
	switch f.Observation.Course = x; {
	case x.Phase == c.PhaseEnded:
		f.Status, f.Observation.State, f.Observation.Course.Dormant = checks.Info, c.Unobserved, false
		f.Revise().Note(checks.NoteEnding, "ended: %s", x.Reason)
	case x.Dormant:
		f.Status = checks.Warning
	}
}
