package advise

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
)

// firstChoiceFor returns what to try before a step that gives up a protection, or "" for any other step.
// ktriage fix --problem takes the first repair, so such a step must not be that.
func firstChoiceFor(s advice.Step) string {
	switch action := s.Action.(type) {
	case *edit.Finalizers:
		return "get the controller that owns the finalizer running again"
	case *edit.Object:
		setsLevel := func(c edit.Change) bool { return strings.Contains(c.Name, kube.PodSecurityLabel) }
		if action.Resource == "namespace" && slices.ContainsFunc(action.Changes, setsLevel) && !action.IsNarrowest {
			return "make the pods meet the Pod Security level of namespace " + action.Name + ", or move them to a namespace that admits them"
		}
	}
	return ""
}

func isSecondChoice(s advice.Step) bool { return firstChoiceFor(s) != "" }

// demoteSecondChoice puts another repair first if the best one is a second choice.
func (p planner) demoteSecondChoice(r *ranking) {
	best, _ := r.bestRepair()
	if !isSecondChoice(best) {
		return
	}
	var parts []advice.Step
	from := slices.IndexFunc(r.steps, func(s advice.Step) bool { return isRepair(s) && !s.Then && !isSecondChoice(s) })
	if from >= 0 {
		to := from + 1
		for to < len(r.steps) && r.steps[to].Then {
			to++
		}
		parts = slices.Clone(r.steps[from:to])
		r.steps = slices.Delete(r.steps, from, to)
	} else if step, applies := p.subject.Step(checks.Remedy{Title: firstChoiceFor(best), Risk: checks.Disruptive}); applies {
		parts = append(parts, step)
	}
	r.steps = slices.Insert(r.steps, slices.IndexFunc(r.steps, isSecondChoice), parts...)
}
