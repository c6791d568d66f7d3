package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// nameOtherNodes says where else a blamed setting is. The diagnosis blames it on one node, and its plan covers them all.
func nameOtherNodes(r result) result {
	const mostNamed = 3
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		var nodes []string
		for _, other := range setup.OnOtherNodes(p.Root, r.Findings) {
			if !slices.ContainsFunc(p.Siblings, func(f checks.Finding) bool { return f.Target.Is(other.Target) }) {
				nodes = append(nodes, other.Observation.Entity.Node)
			}
		}
		if i := r.IndexOf(p.Root); i >= 0 && len(nodes) > 0 {
			r.Findings[i].Revise().Note(checks.NoteReason, "this is also the case on %s", checks.List(nodes, mostNamed))
		}
	}
	return r
}
