package logs

import (
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// observeRuns tells the diagnosis which programs ran during a hit, and whether its writer was asked to stop.
func observeRuns(v *checks.Verdict, t logs.Tally, a assessment) {
	if a.Entry.ID == "sigterm" {
		v.Flag(timeline.Terminated)
	}
	if !a.current() || a.hit.Last.IsZero() || a.hit.Fatal {
		return
	}
	ago := a.log.At.Sub(a.hit.Last)
	if ago < 0 { // the log's zone is east of UTC
		ago = ago%time.Hour + time.Hour
	}
	ran := func(program string) bool { return t.Uptimes[program] > ago+backoff }
	for _, program := range slices.Sorted(maps.Keys(t.Uptimes)) {
		if ran(program) {
			v.With(timeline.Running, program)
		}
	}
	kind, _ := a.Condition()
	if kind == condition.APIUnreachable && ran(string(condition.APIServer)) && slices.Contains(a.Outcome(""), condition.Refused) {
		v.Note(checks.NoteReason, "the API server was running at that time, so the client's address does not lead to it")
		v.Observation.Says = max(v.Observation.Says, condition.Suggests)
	}
}
