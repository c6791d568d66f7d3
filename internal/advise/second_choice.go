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

// withFirstChoice puts another repair first if the best one is a second choice.
func (c Case) withFirstChoice(ranked ranking) ranking {
	if !isSecondChoice(ranked.best()) {
		return ranked
	}
	at := slices.IndexFunc(ranked, Repair.IsChange)
	i := slices.IndexFunc(ranked, func(r Repair) bool { return r.IsChange() && !isSecondChoice(r.First()) })
	if i < 0 {
		byHand := c.propose(advice.Grounds{}, checks.Remedy{Title: firstChoiceFor(ranked.best()), Risk: checks.Disruptive})
		return slices.Concat(ranked[:at], byHand, ranked[at:])
	}
	return slices.Concat(ranked[:at], ranked[i:i+1], ranked[at:i], ranked[i+1:])
}
