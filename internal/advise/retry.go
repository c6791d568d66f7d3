package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/edit"
)

// withRetry completes each repair that lets rejected pods in, or a namespace go. Their controllers may be in a back-off of minutes.
func (p planner) withRetry(steps []advice.Step) []advice.Step {
	isRejection := func(f checks.Finding) bool {
		return f.Observation.Kind == condition.PodsRejected && f.Status.Bad() && !f.Observation.Logged
	}
	isStuckNamespace := func(f checks.Finding) bool {
		return f.Observation.Kind == condition.DeletionStuck && f.Status.Bad() && f.Subject.Kind == identity.KindNamespace
	}
	isDeniedController := func(f checks.Finding) bool {
		isDenied := f.Observation.Blames == condition.RBACDenied && slices.Contains(f.Values(condition.Resource), "pods")
		return isDenied && f.Status.Bad() && f.Target.Component == collectors.Controllers
	}
	var title string
	switch findings := p.problem.Findings(); {
	case slices.ContainsFunc(findings, isRejection), slices.ContainsFunc(findings, isDeniedController):
		title = "make the controllers retry the rejected pods"
	case slices.ContainsFunc(findings[1:], isStuckNamespace):
		title = "make the namespace controller retry the stuck deletions"
	default:
		return steps
	}
	retry, applies := p.subject.Step(checks.Remedy{
		Title:  title,
		Action: new(edit.Retry),
		Risk:   checks.Disruptive,
		Cost:   effect.Harmless,
		Then:   true,
	})
	if !applies {
		return steps
	}
	return completeRepairs(steps, retry, func(repair []advice.Step) bool {
		isCommand := func(s advice.Step) bool { return s.Action != nil || (s.Place.OnNode() && s.CanBePasted()) }
		return !slices.ContainsFunc(repair, func(s advice.Step) bool { return !isCommand(s) || wakesController(s) })
	})
}

// completeRepairs adds a last step to each repair that needs it. A repair is a step, and those that complete it.
func completeRepairs(steps []advice.Step, last advice.Step, needsIt func(repair []advice.Step) bool) (completed []advice.Step) {
	first := 0
	for i, s := range steps {
		completed = append(completed, s)
		if i+1 < len(steps) && steps[i+1].Then {
			continue
		}
		repair := steps[first : i+1]
		if !slices.ContainsFunc(repair, func(s advice.Step) bool { return !isRepair(s) }) && needsIt(repair) {
			completed = append(completed, last)
		}
		first = i + 1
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
