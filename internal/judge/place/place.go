// Package place says which programs, node and object a finding is about.
package place

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

// A Place is a set of entities. An empty field matches any value.
type Place struct {
	Programs []c.Program
	Node     string
	Object   string
}

// Of returns the entity of a finding: what its check states, or else what its target identifies.
func Of(f *checks.Finding) Place {
	e := f.Observation.Entity
	p := ofTarget(f.Target)
	switch { // the target of a message is its writer, which need not be what it is about
	case f.Observation.Logged && e != (c.Entity{}):
		p = Place{}
	case f.Observation.Topic != "":
		p = ofTarget(collectors.Target{Component: f.Observation.Topic})
	}
	var stated []c.Program
	for _, name := range slices.Concat([]string{string(e.Program)}, f.Values(c.Role), f.Values(c.Component)) {
		if name != "" && !slices.Contains(stated, c.Program(name)) {
			stated = append(stated, c.Program(name))
		}
	}
	if stated != nil {
		p.Programs = stated
	}
	p.Node = cmp.Or(e.Node, cmp.Or(f.Values(c.Holder)...), p.Node)
	p.Object = cmp.Or(e.Object, p.Object)
	return p
}

func ofTarget(t collectors.Target) Place {
	id := entity.Of(t)
	p := Place{Node: id.Node}
	if id.Program != "" {
		p.Programs = []c.Program{id.Program}
	}
	if id.Kind == entity.Object {
		p.Object = t.Name
	}
	return p
}

// Overlap reports whether two lists can be about the same program. An empty list stands for any.
// A program that embeds the control plane, such as k3s, stands for each component.
func Overlap(some, others []c.Program) bool {
	if len(some) == 0 || len(others) == 0 {
		return true
	}
	for _, a := range some {
		for _, b := range others {
			if a == b || (a.Embeds() && b != c.Workload) || (b.Embeds() && a != c.Workload) {
				return true
			}
		}
	}
	return false
}
