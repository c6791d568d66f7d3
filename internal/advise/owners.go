package advise

import (
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
)

// addOwners makes each chosen edit of an API object say where that object comes from, and when its owner reverts the edit.
// Only chosen steps are looked up, because that sends requests.
func (p planner) addOwners(result *Result) {
	if p.run.Owners == nil {
		return
	}
	result.Steps = slices.Clone(result.Steps)
	for i, step := range result.Steps {
		e := editedObject(step)
		if e == nil || !isRepair(step) || !ownerchain.Applies(e) {
			continue
		}
		chain := p.run.Owners(e)
		setOwner := func(s *advice.Step) { s.Source, s.Reverts = chain.Note(e), chain.Warning() }
		setOwner(&result.Steps[i])
		if j := slices.IndexFunc(result.Options, step.IsSameAs); j >= 0 {
			setOwner(&result.Options[j])
		}
	}
}

// editedObject returns the edit of an API object that a step makes, or leaves to the operator's editor. It may be nil.
func editedObject(s advice.Step) *edit.Object {
	if len(s.Line.Blanks) > 0 && s.Action == nil { // the name may be one of them
		return nil
	}
	if e, ok := s.Action.(*edit.Object); ok {
		return e
	}
	for _, fix := range s.Line.Fixes { // a template has its values only here
		if e, ok := fix.Action.(*edit.Object); ok {
			return e
		}
	}
	if k := s.Line.Kubectl; s.Line.Editor && k.Name != "" {
		return &edit.Object{Resource: k.Resource, Namespace: k.Namespace, Name: k.Name}
	}
	return nil
}
