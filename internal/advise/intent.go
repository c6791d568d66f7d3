package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// withIntentDecided removes the question whether a change was made on purpose, if the diagnosis shows that it cannot stay.
// repairs are those of the subject's check. The revert of any other change keeps its question.
func (c Case) withIntentDecided(repairs []Repair) []Repair {
	change, effects, status := c.subject.Finding, c.problem.Findings(), c.problem.Status()
	// A change without a rival is only a likely cause if its earlier value is assumed, as from a default.
	isOnlySuspect := c.problem.Confidence == diagnose.Likely && len(c.problem.Candidates) == 0 && c.isPresent()
	switch {
	case c.subject.IsConfirmed && cannotStay(change, effects, status):
	case (c.subject.IsConfirmed || isOnlySuspect) && status == checks.Critical && isNamedByError(change, effects):
	default:
		return repairs
	}
	return withEachStep(repairs, func(s advice.Step, _ advice.Grounds) advice.Step { return s.Given(effect.When.AsksIntent) })
}

// cannotStay reports whether a change has stopped its own program, or has caused an outage by taking away what a function needs.
// effects and status are those of the problem that it has caused.
func cannotStay(change checks.Finding, effects []checks.Finding, status checks.Status) bool {
	if change.Change == nil {
		return false
	}
	compared, _ := checks.Attachment[drift.Drift](change)
	if status == checks.Critical && (change.Change.Needed || compared.Broken != "") {
		return true
	}
	programs, node := diagnose.Locate(change)
	return node != "" && slices.ContainsFunc(effects, func(f checks.Finding) bool {
		stopped, at := diagnose.Locate(f)
		return isStop(f) && at == node && slices.Equal(stopped, programs)
	})
}

// isNamedByError reports whether a present error on the node of a changed setting points to that setting.
func isNamedByError(change checks.Finding, effects []checks.Finding) bool {
	suspect, isSuspect := setup.SuspectOf(change)
	_, node := diagnose.Locate(change)
	return isSuspect && node != "" && slices.ContainsFunc(effects, func(f checks.Finding) bool {
		_, at := diagnose.Locate(f)
		isError := f.Change == nil && len(f.Quotes) > 0 && f.Status.Bad() && !f.Observation.Over()
		return isError && at == node && setup.MentionsOf(f).Include(suspect)
	})
}

// isStop reports whether a finding shows that a program does not run.
func isStop(f checks.Finding) bool {
	kind := f.Observation.Kind
	isDown := kind == condition.ProcessDown || kind == condition.KubeletDown || kind == condition.RuntimeDown
	return f.Status.Bad() && !f.Observation.Over() && (isDown || f.Has(condition.Fatal))
}
