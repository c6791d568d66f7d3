package advise

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// markUnproven marks the reverts that only time and place tie to the problem. The change may be deliberate, and its time
// may be that of another edit, because a file or a field manager has only one.
func (p planner) markUnproven(r *ranking) {
	for i, s := range r.steps {
		r.steps[i].IsUnproven = takesBackChange(s) && !p.isTiedByEvidence(s)
	}
}

func takesBackChange(s advice.Step) bool { return edit.RevertOf(s.Action) != nil || rollsBack(s) }

func rollsBack(s advice.Step) bool {
	o, isObject := s.Action.(*edit.Object)
	return isObject && slices.Contains(o.Changes, edit.Change{Op: edit.RollBack})
}

// isTiedByEvidence reports whether an error names the change that a step takes back, its reference does not resolve,
// its limit is reached, or its program has not worked since.
func (p planner) isTiedByEvidence(s advice.Step) bool {
	switch {
	case rollsBack(s): // nothing points to a field of that rollout
		return false
	case s.Grounds.Tie != advice.Unweighed:
		return s.Grounds.Tie == advice.Named
	case s.Grounds.Basis != advice.OfCheck && s.Grounds.Basis != advice.ChangedObject: // the run has found the fault itself
		return true
	}
	difference, isOfObject := drift.OfObjects(p.run.Findings...).RevertedBy(checks.Remedy{Action: s.Action})
	if isOfObject && link.Of(link.RevertDifference, difference, &link.Failure{Findings: p.run.Findings}, time.Time{}).Strength == link.Named {
		return true
	}
	change, effects := p.subject.Finding, p.problem.Findings()
	if change.Observation.Kind != condition.ConfigChanged { // the finding is a fault, and its check knows the repair
		return !isOfObject
	}
	compared, _ := checks.Attachment[drift.Drift](change)
	isFault := compared.Broken != "" || change.Status == checks.Critical
	return isFault || p.problem.IsChangeProven || cannotStay(change, effects, p.problem.Status()) || isNamedByError(change, effects)
}

func (d linkedDrift) tie() advice.Tie {
	isFaultyFile := d.Kind == drift.WholeFile && d.Version.IsFaulty()
	if d.link.Strength == link.Named || isFaultyFile {
		return advice.Named
	}
	return advice.Circumstantial
}

// provenReverts returns the IDs of the reverts that evidence ties to one of the run's problems.
func (r Run) provenReverts() (ids []string) {
	for _, problem := range r.Diagnosis.Problems {
		for _, s := range Plan(r, problem).Options {
			if edit.RevertOf(s.Action) != nil && !s.IsUnproven {
				ids = append(ids, newRevert(checks.Remedy{Action: s.Action}).ID)
			}
		}
	}
	return ids
}
