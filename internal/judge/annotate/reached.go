package annotate

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks/apiserver"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge"
)

// rewordReached corrects a view that takes an etcd member or API server for down, if it has responded to another view.
func rewordReached(r result) result {
	if r.Views == nil {
		return r
	}
	entities := r.Entities()
	r.Findings = slices.Clone(r.Findings)
	for i := range r.Findings {
		f := &r.Findings[i]
		if !f.Status.Bad() || (f.Check != etcd.MemberUnreachable.ID && f.Check != apiserver.Unreachable.ID) {
			continue
		}
		for _, instance := range entities.Of(f.Target.Component) {
			if !instance.Is(f.Target) {
				continue
			}
			instance.Observe(entity.Down) // as the report's count of instances does
			if instance.State() == entity.Responding {
				process := condition.Ref{Kind: condition.RefProcess, Program: instance.Program, Node: instance.Node}
				f.Revise().WithCause("runs, but does not respond to %s", judge.ViewpointName(f.Viewpoint)).SaidOf(cmp.Or(f.Subject, process))
			}
		}
	}
	return r
}
