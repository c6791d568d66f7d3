package impact

import (
	"slices"

	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// stateOf returns the state of a function in the whole cluster that the finding shows and the run's assessment bears out.
func (s Subject) stateOf(f function.Function) function.State {
	state := s.Overall(s.Shows(f))
	for _, assessed := range s.Functions {
		if assessed.Name == f && assessed.State.Compare(state) < 0 {
			return assessed.State
		}
	}
	return state
}

// fails reports whether the finding shows one of the functions failing for the whole cluster.
func (s Subject) fails(functions ...function.Function) bool {
	return slices.ContainsFunc(functions, func(f function.Function) bool { return s.stateOf(f) == function.Fails })
}

// ShowsTrouble reports whether the finding shows that some function is impaired or fails.
func (s Subject) ShowsTrouble() bool {
	return slices.ContainsFunc(function.All, func(f function.Function) bool { return s.stateOf(f).Bad() })
}

// workloadStages are the functions that a new pod passes, in order.
var workloadStages = []function.Function{function.Admit, function.Reconcile, function.Schedule, function.StartPods}

// Blocks reports whether a finding that shows no function's state by its condition blocks workloads cluster-wide, at f.
// That is the first stage on whose path the condition lies, or else the last.
func Blocks(finding function.Subject, f function.Function) bool {
	if !finding.Status.Bad() || finding.Observation.Over() {
		return false
	}
	stage := slices.IndexFunc(workloadStages, func(g function.Function) bool {
		return g == function.StartPods || trait.BearingOf(finding.Observation.Kind, g.Failure()) != trait.Unrelated
	})
	s := Subject{Subject: finding}
	return workloadStages[stage] == f && s.level() == Blocking && !s.ShowsTrouble()
}
