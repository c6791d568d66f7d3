package report

import (
	"math"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/model/function"
)

// Young is work that waits, such as a rollout, but has not waited long enough to be called stuck.
type Young struct {
	Check  checks.ID         `json:"check"`
	Target collectors.Target `json:"target"`
	checks.Description
	// Seconds is how long it has waited. It is omitted if that is not known.
	Seconds float64 `json:"seconds,omitempty"`
	// After describes a recent change of a setting that the work depends on.
	After string `json:"after,omitempty"`
	// IsLatestAttempt says that the work has met an error, and that its function has not been seen to work since.
	IsLatestAttempt bool `json:"-"`
	// DueIn is the rest of its grace period, if that is at most a minute, and it has met an error or has had no answer.
	DueIn time.Duration `json:"-"`
}

// mostYoung keeps the report of a busy cluster small.
const mostYoung = 10

func youngWork(r Run, functions []function.Status) (out []Young) {
	all := judge.Young(r.Diagnosis, r.Snapshot.At)
	for _, work := range all[:min(len(all), mostYoung)] {
		x := Young{Check: work.Check, Target: work.Target, Description: describe(work.Finding), Seconds: math.Round(work.Number(string(condition.Age)))}
		if work.After != nil {
			x.After = work.After.Sentence()
		}
		x.IsLatestAttempt = len(work.Quotes) > 0 && slices.ContainsFunc(functions, func(f function.Status) bool {
			return f.State == function.Unknown && isAttemptAt(work.Finding, f.Name)
		})
		if left, isDueSoon := checks.Attachment[timeline.TimeLeft](work.Finding); isDueSoon && (len(work.Quotes) > 0 || isUnanswered(work.Finding)) {
			x.DueIn = time.Duration(left)
		}
		out = append(out, x)
	}
	return out
}

// isUnanswered reports whether work waits for something that its actor usually does within milliseconds.
func isUnanswered(work checks.Finding) bool {
	return work.Observation.Kind == condition.PodsNotScheduled || work.Observation.Kind == condition.FinalizerStuck
}

// isAttemptAt reports whether waiting work shows how one of the functions that create and start pods fares.
func isAttemptAt(work checks.Finding, f function.Function) bool {
	mayAwaitNode := f == function.Schedule && !work.Has(timeline.DueSoon) // from an autoscaler
	isOfPods := f == function.Admit || f == function.Schedule || f == function.StartPods
	return isOfPods && !mayAwaitNode && function.Subject{Finding: work}.OnPath(f)
}

// FirstVictim returns waiting work that may be the first sign of a fault, or nil. It waits just after a change on its
// path, or is the latest attempt at a function. Such a run does not show that the cluster is healthy.
func (r *Report) FirstVictim() *Young {
	for i, work := range r.Young {
		if work.After != "" || work.IsLatestAttempt {
			return &r.Young[i]
		}
	}
	return nil
}

// Undecided returns the waiting work that is worth a second look, or nil. Work that has met an error is, even if other
// work succeeds. Otherwise an older, harmless problem would lead the report in the first seconds of an incident.
func (r *Report) Undecided() *Young {
	due := slices.IndexFunc(r.Young, func(work Young) bool { return work.DueIn > 0 })
	if victim := r.FirstVictim(); victim != nil || due < 0 {
		return victim
	}
	return &r.Young[due]
}
