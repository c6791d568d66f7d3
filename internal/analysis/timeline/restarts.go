package timeline

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/cluster"
)

const (
	// ShortRun is the length below which a run counts as a failed start. It covers
	// the wait for a leader lease and the initial sync (heuristic).
	ShortRun = 2 * time.Minute
	// slowLoop is the longest run that counts as one turn of a crash loop (heuristic).
	slowLoop = time.Hour
	// outlast is by what factor a run must exceed the previous one to break a crash loop.
	outlast = 2
)

// StartSucceeded reports whether a run has lasted long enough to end a series of failed starts, given the longest of those.
func StartSucceeded(ran, failed time.Duration) bool {
	return failed < ShortRun && ran >= max(Settle, outlast*failed)
}

// Restarts is what a supervisor, such as the kubelet, knows about the exits of a process.
type Restarts struct {
	Count   int
	Exited  time.Time     // the end of the previous run; zero if unknown
	Ran     time.Duration // the length of the previous run; zero if unknown
	Orderly bool          // the previous run ended on request

	Started time.Time // of the present run; zero if there is none
	Failing bool      // the present run is known to be unhealthy
	Now     time.Time
}

// RestartsOf reads the status of a control-plane pod.
func RestartsOf(i cluster.Instance, now time.Time) Restarts {
	return Restarts{
		Count: int(i.Restarts), Exited: i.LastExited, Ran: i.LastRan, Orderly: wasStopped(i),
		Started: i.Started, Failing: i.ReportedUnready(), Now: now,
	}
}

// wasStopped reports whether the previous run ended as it does on SIGTERM. The controller manager does not handle that signal,
// and the Go runtime then exits with 2 if it is PID 1. A panic also exits with 2, so that code does not count once it recurs.
func wasStopped(i cluster.Instance) bool {
	mayBeSignal := i.LastExitCode == "2" && i.Role == cluster.RoleControllers && i.Restarts < Recurrent
	return i.LastExitCode == "0" || i.LastExitCode == "143" || mayBeSignal
}

// WasKilled reports whether the previous run ended with SIGKILL, and not for lack of memory.
func WasKilled(i cluster.Instance) bool {
	return i.LastExitCode == "137" && !strings.Contains(i.LastExit, "OOMKilled")
}

// History dates the exits. They have ended once the process is healthy and has outlasted its crash loop.
func (r Restarts) History() History {
	h := History{Until: r.Now, Standing: true}
	last := Episode{First: r.Exited, Last: r.Started} // the process was down in between
	switch {
	case r.Started.IsZero():
		last.Last = r.Now
	case r.Exited.IsZero():
		last.First = r.Started
	case r.Exited.After(r.Started): // a child of the process exited
		last.Last = r.Exited
	}
	h.Episodes, h.Earlier = []Episode{last}, max(0, r.Count-1)
	if up := max(0, r.Now.Sub(last.Last)); !r.Started.IsZero() && !r.Failing {
		if h.Resumed = up >= Settle; up >= r.probation() {
			h.Repair = "the process then kept running for " + checks.Span(up)
		}
	}
	return h
}

// probation is how long the present run must last before no further exit is expected.
func (r Restarts) probation() time.Duration {
	switch again := r.Count >= Recurrent; {
	case r.Orderly && !again:
		return 0
	case r.Count < 2 && r.Ran < ShortRun: // one exit is no loop yet
		return min(max(Settle, outlast*r.Ran), outlast*Settle)
	case r.Ran == 0 && again:
		return outlast * ShortRun
	case r.Ran < ShortRun, again && !r.Orderly && r.Ran < slowLoop:
		return max(Settle, outlast*r.Ran)
	}
	return Settle
}
