package advise

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
)

// withBackOffEnd completes each repair of a problem that has made a component exit. For example, the controller manager
// loses its Lease while etcd's disk is slow. The step needs no more access than the diagnosis has had.
func (p planner) withBackOffEnd(steps []advice.Step) []advice.Step {
	if !slices.ContainsFunc(p.problem.Findings()[1:], showsExit) {
		return steps
	}
	nodes := p.reachedControlPlane()
	here := p.subject
	if len(nodes) == 0 || (!here.Merged && here.Connection.HasHostRoot()) {
		return steps
	}
	here.At.Away = here.Merged
	here.At.Target = collectors.Target{Node: nodes[0]} // the finding may be about another node, or none
	start, applies := here.Step(checks.Remedy{
		Title:  "start the components that have exited, without their back-off",
		Action: edit.EndBackOff(), On: strings.Join(nodes, ","),
		Risk: checks.Disruptive, Cost: effect.Harmless, Then: true,
	})
	if !applies {
		return steps
	}
	return completeRepairs(steps, start, func(repair []advice.Step) bool {
		return !slices.ContainsFunc(repair, isLeftToOperator) && !slices.ContainsFunc(repair, endsBackOff)
	})
}

// reachedControlPlane returns the nodes that the run has inspected, and that have static pods of the control plane.
func (p planner) reachedControlPlane() (nodes []string) {
	for _, view := range append(slices.Clone(p.subject.NodeViews), p.subject.Snapshot) {
		n, gap := host.Nodes.One(view)
		if _, hasPod := n.Manifest(host.Controllers); gap == nil && hasPod {
			nodes = append(nodes, n.Name)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(nodes)))
}

func showsExit(f checks.Finding) bool {
	programs := []string{string(host.APIServer), string(host.Controllers), string(host.Scheduler)}
	exits := []condition.Kind{condition.ProcessDown, condition.ProcessRestarting, condition.LeaseLost}
	return f.Status.Bad() && slices.Contains(programs, string(f.Subject.Program)) && slices.Contains(exits, f.Observation.Kind)
}

func isLeftToOperator(s advice.Step) bool {
	return (s.Action == nil && s.Equivalent == nil) || !s.CanBePasted()
}

// endsBackOff reports whether a step starts the exited components of its nodes by itself, as an edit of their files does.
func endsBackOff(s advice.Step) bool {
	file := s.NodeEdit()
	return file != nil && file.Kind != edit.Unit
}
