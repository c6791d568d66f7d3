package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/sibling"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// nameThresholds adds the eviction thresholds to the problems of nodes under pressure.
func nameThresholds(r result) result {
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		root := r.IndexOf(p.Root)
		if root < 0 || p.Root.Observation.Kind != condition.NodePressure {
			continue
		}
		_, node := diagnose.Locate(p.Root)
		for _, shortage := range p.Root.Values(condition.Pressure) {
			if limit := sibling.Read(r.Entities()).EvictionThresholds(node, condition.Kind(shortage), r.Stored()); limit != "" {
				r.Findings[root].Revise().Note(checks.NoteReason, "the eviction threshold is %s", limit)
			}
		}
	}
	return r
}
