package run

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/sibling"
)

// nameThresholds adds the eviction thresholds to the problems of nodes under pressure.
func (Spec) nameThresholds(r Result) Result {
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		root := r.indexOf(p.Root)
		if root < 0 || p.Root.Observation.Kind != condition.NodePressure {
			continue
		}
		_, node := diagnose.Locate(p.Root)
		for _, shortage := range p.Root.Values(condition.Pressure) {
			if limit := sibling.Read(r.entities()).EvictionThresholds(node, condition.Kind(shortage), r.stored()); limit != "" {
				r.Findings[root].Revise().Note(checks.NoteReason, "the eviction threshold is %s", limit)
			}
		}
	}
	return r
}

// indexOf returns the position of a finding of the diagnosis among the run's, or -1.
func (r Result) indexOf(finding checks.Finding) int {
	return slices.IndexFunc(r.Findings, func(f checks.Finding) bool { return f.Check == finding.Check && f.Target.Is(finding.Target) })
}
