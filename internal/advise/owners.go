package advise

import (
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
)

// addOwners makes each chosen edit of an API object say where that object comes from, and when its owner reverts the edit.
// A repair that would not last becomes two choices (lasting.go). Only chosen steps are looked up, because that sends requests.
func (p planner) addOwners(result *Result) {
	result.Steps = slices.Clone(result.Steps)
	for i, step := range result.Steps {
		result.Steps[i] = p.withOwner(step)
		if j := slices.IndexFunc(result.Options, step.IsSameAs); j >= 0 {
			result.Options[j] = p.withOwner(result.Options[j])
		}
	}
	result.Steps = p.withLastingRepairs(result.Steps, result.Options)
}

// ownersOf returns the edit of an API object that a repair's step makes, with its owners. The edit is nil if they are not looked up.
func (p planner) ownersOf(s advice.Step) (*edit.Object, ownerchain.Chain) {
	e := editedObject(s)
	if p.run.Owners == nil || e == nil || !isRepair(s) || !ownerchain.Applies(e) {
		return nil, ownerchain.Chain{}
	}
	return e, p.run.Owners(e)
}

func (p planner) withOwner(s advice.Step) advice.Step {
	if e, chain := p.ownersOf(s); e != nil {
		s.Source, s.Reverts, s.Lift = chain.Note(e), chain.Warning(), p.liftCommands(chain.Paused...)
	}
	return s
}

// editedObject returns the edit of an API object that a step makes, or leaves to the operator's editor. It may be nil.
func editedObject(s advice.Step) *edit.Object {
	if len(s.Line.Blanks) > 0 && s.Action == nil { // the name may be one of them
		return nil
	}
	switch a := s.Action.(type) {
	case *edit.Object:
		return a
	case *edit.CABundle:
		return a.Sample
	case *edit.RBACDefaults:
		return a.Sample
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
