package collectors

import (
	"reflect"
	"slices"
)

// collected holds the answers to one fact. Each value has the fact's type.
type collected struct {
	valueType reflect.Type
	answers   []Answer[any]
	reads     [][]Read // by index of answers
}

// answersTo returns the stored answers, which the caller must not change.
func (s *Snapshot) answersTo(f Any) ([]Answer[any], *Gap) {
	if c, ok := s.answers[f.Name()].(collected); ok && c.valueType == f.Type() {
		return c.answers, nil
	}
	return nil, s.gapOf(f.Name())
}

// gapOf says why a fact has no answers.
func (s *Snapshot) gapOf(id string) *Gap {
	if gap, ok := s.answers[id].(*Gap); ok {
		return gap
	}
	if s.partial {
		return Gapf(Bug, "%s is read by a fact that does not need it", id)
	}
	return Gapf(NotAsked, "%s was not collected", id)
}

// copyOfAnswers is [Fact.Values].
//
//go:noinline
func (s *Snapshot) copyOfAnswers(f Any) ([]Answer[any], *Gap) {
	answers, gap := s.answersTo(f)
	if len(answers) == 0 {
		return nil, gap
	}
	return slices.Clone(answers), nil
}

// answerOf is [Fact.Of].
func (s *Snapshot) answerOf(f Any, t *Target) (any, *Gap) {
	answers, gap := s.answersTo(f)
	if gap != nil {
		return nil, gap
	}
	for _, a := range answers {
		if a.Target.Is(*t) {
			return a.Value, a.Gap
		}
	}
	return nil, Gapf(NotAsked, "%s was not requested from %s", f.Name(), *t)
}

// onlyAnswer is [Fact.One].
func (s *Snapshot) onlyAnswer(f Any) (any, *Gap) {
	answers, gap := s.answersTo(f)
	switch {
	case gap != nil:
		return nil, gap
	case len(answers) != 1:
		return nil, Gapf(NotAsked, "%s has %d targets, not one", f.Name(), len(answers))
	}
	return answers[0].Value, answers[0].Gap
}
