package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// StatusOf returns the worst status that a check gave a target, or OutOfScope if
// it gave none. A problem's status can be worse: it includes the symptoms.
func (r *Report) StatusOf(id checks.ID, target collectors.Target) checks.Status {
	worst := checks.OutOfScope
	for _, f := range r.Findings {
		if f.Check == id && f.Target.Is(target) && f.Status.Severity() > worst.Severity() {
			worst = f.Status
		}
	}
	return worst
}

// Involves reports whether the problem's cause or one of its symptoms is a finding of a check.
func (p Problem) Involves(id checks.ID) bool {
	return p.Check == id || slices.ContainsFunc(p.Symptoms, func(s Symptom) bool { return s.Check == id })
}
