package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
)

// withRetry completes each repair that lets rejected pods in. Their controllers may be in a back-off of many minutes.
func (p planner) withRetry(steps []advice.Step) []advice.Step {
	isRejection := func(f checks.Finding) bool {
		return f.Observation.Kind == condition.PodsRejected && f.Status.Bad() && !f.Observation.Logged
	}
	retry, applies := p.subject.Step(checks.Remedy{
		Title:  "make the controllers retry the rejected pods",
		Action: new(edit.Retry),
		Risk:   checks.Disruptive,
		Cost:   effect.Harmless,
		Then:   true,
	})
	if !applies || !slices.ContainsFunc(p.problem.Findings(), isRejection) {
		return steps
	}
	var completed []advice.Step
	needsRetry := false
	for i, s := range steps {
		completed = append(completed, s)
		isCommand := s.Action != nil || (s.Place.OnNode() && s.CanBePasted())
		needsRetry = (needsRetry || !s.Then) && isRepair(s) && isCommand && !wakesController(s)
		if isLastPart := i == len(steps)-1 || !steps[i+1].Then; isLastPart && needsRetry {
			completed = append(completed, retry)
		}
	}
	return completed
}

// wakesController reports whether a step makes the controller of the rejected pods act at once.
func wakesController(s advice.Step) bool {
	switch action := s.Action.(type) {
	case *edit.Retry:
		return true
	case *edit.Object:
		return action.IsOfRejectedPods
	}
	return false
}
