package advise

import (
	"slices"

	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
)

// withOwners makes each chosen edit of an API object say where that object comes from, and when its owner reverts the edit.
// It changes the same steps among the options in place. Only chosen steps are looked up, because that sends requests.
// A repair that would not last becomes two choices (lasting.go).
func (c Case) withOwners(chosen []Repair, options []advice.Step) []Repair {
	chosen = withEachStep(chosen, func(s advice.Step, _ advice.Grounds) advice.Step {
		if i := slices.IndexFunc(options, s.IsSameAs); i >= 0 {
			options[i] = c.withOwner(options[i])
		}
		return c.withOwner(s)
	})
	return c.withLastingRepairs(chosen, options)
}

// ownersOf returns the edit of an API object that a repair's step makes, with its owners. The edit is nil if they are not looked up.
func (c Case) ownersOf(s advice.Step) (*edit.Object, ownerchain.Chain) {
	e := editedObject(s)
	if c.run.Owners == nil || e == nil || !isRepair(s) || !ownerchain.Applies(e) {
		return nil, ownerchain.Chain{}
	}
	return e, c.run.Owners(e)
}

func (c Case) withOwner(s advice.Step) advice.Step {
	if e, chain := c.ownersOf(s); e != nil {
		s.Source, s.Reverts, s.Lift = chain.Note(e), chain.Warning(), c.liftCommands(chain.Paused...)
		s.SourceYAML = chain.YAML(e)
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
