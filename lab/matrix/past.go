package matrix

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/lab/faults"
)

// A Period is when a fault was in place, or an episode of a problem.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Approximate means at some time in between.
	Approximate bool `json:"approximate"`
}

func (p Period) String() string {
	return p.From.UTC().Format(time.TimeOnly) + " to " + p.To.UTC().Format(time.TimeOnly)
}

// datingSlack covers a sampling interval and the timeouts that end after a fault.
const datingSlack = 30 * time.Second

// dates reports whether p, as ktriage gave it, is true of a fault.
func (p Period) dates(fault Period) bool {
	from, to := fault.From.Add(-datingSlack), fault.To.Add(datingSlack)
	if p.Approximate {
		return p.From.Before(to) && p.To.After(from)
	}
	return p.From.After(from) && p.To.Before(to)
}

// JudgePast lists what is wrong with a report that was made after a fault. The fault must be one problem, which
// names the cause, is dated, and is not ongoing. Other problems must be tolerated or have ended before the fault.
func JudgePast(r Report, cause faults.Problem, fault Period, tolerated func(Problem) bool) (wrong []string) {
	named := false
	for _, p := range slices.Concat(r.Problems, r.Ended) {
		switch {
		case !p.LastSeen.IsZero() && p.LastSeen.Before(fault.From):
		case !named && p.is(cause):
			named = true
			if p.State == "ongoing" {
				wrong = append(wrong, fmt.Sprintf("it is over, but is reported as ongoing: %s", p))
			}
			if !slices.ContainsFunc(p.Periods, func(e Period) bool { return e.dates(fault) }) {
				wrong = append(wrong, fmt.Sprintf("it lasted from %s, but its episodes are %s: %s", fault, p.Periods, p))
			}
		case tolerated == nil || !tolerated(p):
			wrong = append(wrong, fmt.Sprintf("a separate problem: %s", p))
		}
	}
	if !named {
		wrong = append(wrong, fmt.Sprintf("it does not name %s", cause))
	}
	return wrong
}

// JudgeLines lists what is wrong with the lines that ktriage watch printed around a fault, and returns the
// line with which the cause ended.
func JudgeLines(lines []Line, cause faults.Problem, fault Period, tolerated func(Problem) bool) (end Line, wrong []string) {
	started := false
	for _, l := range lines {
		switch {
		case l.Event == "started":
			started = started || Period{From: l.From, To: l.From}.dates(fault) // its cause may be refined until it ends
		case l.Event == "ended" && end.Event == "" && l.is(cause):
			if end = l; !l.dates(fault) {
				wrong = append(wrong, fmt.Sprintf("it lasted from %s: %s", fault, l))
			}
		case tolerated == nil || !tolerated(Problem{Finding: l.Finding}):
			wrong = append(wrong, fmt.Sprintf("a separate problem: %s", l))
		}
	}
	if !started {
		wrong = append(wrong, fmt.Sprintf("no line says that a problem started from %s", fault))
	}
	if end.Event == "" {
		wrong = append(wrong, fmt.Sprintf("no line says that %s ended", cause))
	}
	return end, wrong
}
