package run

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A shortcut ends the window of a run's views once the first sample has the answer. A nil one never does.
type shortcut struct {
	cut    chan struct{}
	judged chan struct{} // closed once that is decided; a replay, which does not wait for the window, waits for this
}

func newShortcut() *shortcut { return &shortcut{make(chan struct{}), make(chan struct{})} }

// judgeFirstSample cuts the window if the first problem is critical, and is a state that no rate can change.
func (s Spec) judgeFirstSample(snap *collectors.Snapshot, cs []*checks.Check) {
	defer close(s.shortcut.judged)
	r := s.check(snap, cs)
	if !slices.ContainsFunc(r.Findings, isBadState) {
		return
	}
	problems := s.diagnosed(s.refute(r)).Diagnosis.Problems
	if len(problems) > 0 && problems[0].Status() == checks.Critical && isCertain(problems[0]) {
		close(s.shortcut.cut)
	}
}

func isBadState(f checks.Finding) bool {
	return f.Status.Bad() && !f.Thin && trait.Has(f.Observation.Kind, trait.Instant)
}

// isCertain requires a state that was measured, as the window may end what was only logged. The root is a state too, or
// says why a process exits.
func isCertain(p diagnose.Problem) bool {
	isMeasured := func(f checks.Finding) bool { return isBadState(f) && !f.Observation.Logged }
	return (isBadState(p.Root) || p.Root.Observation.Kind == condition.FatalError) && slices.ContainsFunc(p.Findings(), isMeasured)
}

// finishedEarly reports whether the shortcut was taken.
func (s Spec) finishedEarly(r Result) bool { return s.shortcut != nil && r.Snapshot.Window == 0 }

// excuseUnsampled takes the checks that needed a second sample out of an early report, which says so once.
func (s Spec) excuseUnsampled(r Result) Result {
	if !s.finishedEarly(r) {
		return r
	}
	r.Findings = slices.Clone(r.Findings)
	for i, f := range r.Findings {
		if f.Status == checks.Unknown && f.Gap != nil && f.Gap.Reason == collectors.NotAsked && f.Gap.Kind != collectors.OverBudget {
			r.Findings[i].Status = checks.OutOfScope
		}
	}
	return r
}
