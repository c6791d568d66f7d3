package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

// A roster is the entities of a run.
type roster struct {
	entity.List
	several bool // the run has several viewpoints
}

// rollCall lists the instances, and notes those that a finding shows to be down.
func rollCall(s *collectors.Snapshot, findings []checks.Finding, views ...*collectors.Snapshot) roster {
	r := roster{*entity.Read(append([]*collectors.Snapshot{s}, views...)...), len(views) > 0}
	for _, f := range findings {
		if o := f.Observation; o.Kind == condition.ProcessDown && f.Status.Bad() && !o.Logged {
			for _, p := range r.concerned(f) {
				p.Observe(entity.Down)
			}
		}
	}
	return r
}

// replicas returns those of the components.
func (r *roster) replicas(components []collectors.Component) (out []*entity.Instance) {
	for _, c := range components {
		out = append(out, r.Of(c)...)
	}
	return out
}

// reached counts the instances of the components whose number is known.
func (r *roster) reached() []Reached {
	out := []Reached{}
	for _, c := range ControlPlane() {
		all := r.Of(c)
		x := Reached{Component: c, Known: len(all)}
		for _, p := range all {
			if p.State() == entity.Responding {
				x.Answered++
			}
		}
		listed := slices.ContainsFunc(all, func(p *entity.Instance) bool { return !p.Unlisted })
		anonymous := x.Answered == 0 && r.Shared[c] == entity.Responding // some answered, and nothing says which
		if listed && !anonymous {
			out = append(out, x)
		}
	}
	return out
}
