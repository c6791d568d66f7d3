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
func (c Case) markUnproven(repairs []Repair) []Repair {
	return withEachStep(repairs, func(s advice.Step, g advice.Grounds) advice.Step {
		s.IsUnproven = takesBackChange(s) && !c.isTiedByEvidence(s, g)
		return s
	})
}

func takesBackChange(s advice.Step) bool { return edit.RevertOf(s.Action) != nil || rollsBack(s) }

func rollsBack(s advice.Step) bool {
	o, isObject := s.Action.(*edit.Object)
	return isObject && slices.Contains(o.Changes, edit.Change{Op: edit.RollBack})
}

// isTiedByEvidence reports whether an error names the change that a step takes back, its reference does not resolve,
// its limit is reached, or its program has not worked since.
func (c Case) isTiedByEvidence(s advice.Step, g advice.Grounds) bool {
	restsOnFinding := g.Basis == advice.OfCheck || g.Basis == advice.Relief || g.Basis == advice.ChangedObject
	switch {
	case rollsBack(s): // nothing points to a field of that rollout
		return false
	case g.Change != nil:
		isFaultyFile := g.Change.Kind == drift.WholeFile && g.Change.Version.IsFaulty()
		return g.Tie == advice.Named || isFaultyFile
	case !restsOnFinding: // the run has found the fault itself
		return true
	}
	difference, isOfObject := drift.OfObjects(c.run.Findings...).RevertedBy(checks.Remedy{Action: s.Action})
	if isOfObject && link.Of(link.RevertDifference, difference, &link.Failure{Findings: c.run.Findings}, time.Time{}).Strength == link.Named {
		return true
	}
	change, effects := c.subject.Finding, c.problem.Findings()
	if change.Observation.Kind != condition.ConfigChanged { // the finding is a fault, and its check knows the repair
		return !isOfObject
	}
	compared, _ := checks.Attachment[drift.Drift](change)
	isFault := compared.Broken != "" || change.Status == checks.Critical
	return isFault || c.problem.IsChangeProven || cannotStay(change, effects, c.problem.Status()) || isNamedByError(change, effects)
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
