package judge

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A LookBack describes what a run knows of the time before its window.
type LookBack struct {
	// Since is how far it looked back.
	Since time.Time `json:"since"`
	// Note says why the state of the previous run was not used, if there should have been one.
	Note string `json:"note,omitempty"`
	// Undated lists the counters that grew at an unknown time, perhaps before Since, or whose log is missing.
	// They do not count for the status.
	Undated []lookback.Undated `json:"undated,omitempty"`
	// State lets the next run continue from this one. Its contents are not a contract.
	State *lookback.State `json:"state,omitempty"`
}

// lookBack dates what was recalled by the logs that were read, and adds it to the findings.
// Slight ones are for the caller to add if they belong to a problem.
func (j Judge) lookBack(r Result, read *collectors.Snapshot) (_ Result, slight []checks.Finding) {
	if r.LookBack == nil {
		return r, nil
	}
	past := *r.LookBack
	var tally logs.Tally
	for _, snap := range []*collectors.Snapshot{cmp.Or(read, r.Snapshot), r.CompanionFacts} {
		if snap != nil {
			t, _ := logs.Seen.One(snap)
			tally.Logs = append(tally.Logs, t.Logs...)
		}
	}
	limit := j.Started.Sub(past.Since) + j.Timeout
	dated := past.State.Date(tally, limit)
	past.State, past.Undated = dated.SplitUndated(limit)
	past.Undated = append(past.Undated, dated.Unlogged(tally, past.Since)...)
	r.Findings, slight = past.State.Findings(r.Snapshot, r.Findings, past.Since)
	r.Findings = j.reworded(r.Findings)
	r.LookBack = &past
	return r, slight
}

func isRecalled(f checks.Finding) bool { return f.Has(timeline.Recalled) }

// dropEarlierEffects drops the recalled effects of trouble that goes on. Its present effects say more. The same fault on
// another instance is no effect, and stays.
func (Judge) dropEarlierEffects(r Result) Result {
	return r.drop("it is an earlier effect of trouble that goes on", func(f checks.Finding) bool {
		is := func(s diagnose.Symptom) bool { return sameRecalled(f)(s.Finding) }
		return f.Observation.Ended() && slices.ContainsFunc(r.Diagnosis.Problems, func(p diagnose.Problem) bool {
			isOtherInstance := f.Observation.Kind == p.Root.Observation.Kind && f.Target.Node != p.Root.Target.Node
			return !p.Root.Observation.Over() && !isOtherInstance && slices.ContainsFunc(p.Symptoms, is)
		})
	})
}

// hasCause reports whether a slight finding is the effect of one that is not slight. It is too small to be a cause itself.
func hasCause(f checks.Finding, slight []checks.Finding, d diagnose.Diagnosis) bool {
	return slices.ContainsFunc(slices.Concat(d.Problems, d.Ended), func(p diagnose.Problem) bool {
		return !slices.ContainsFunc(slight, sameRecalled(p.Root)) && slices.ContainsFunc(p.Findings(), sameRecalled(f))
	})
}

func sameRecalled(f checks.Finding) func(checks.Finding) bool {
	return func(g checks.Finding) bool {
		return isRecalled(f) && isRecalled(g) && g.Check == f.Check && g.Target.Is(f.Target)
	}
}
