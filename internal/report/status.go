package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/function"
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

// Tolerable reports whether a wait for the repair of another check's finding can accept a problem: it is a warning
// without a finding of that check, and is either limited or impairs no function.
func (r *Report) Tolerable(p Problem, awaited checks.ID) bool {
	return p.Status == checks.Warning && !p.Involves(awaited) && (p.Impact.Minor() || !slices.ContainsFunc(r.Functions, p.Impairs))
}

// Impairs reports whether the problem includes a sign that the function is impaired or fails.
func (p Problem) Impairs(f function.Status) bool {
	return slices.ContainsFunc(f.Evidence, func(e function.Sign) bool {
		isRoot := p.Check == e.Check && p.Target.Is(e.Target)
		isSibling := slices.ContainsFunc(p.Also, func(a Also) bool { return a.Check == e.Check && a.Target.Is(e.Target) })
		isSymptom := slices.ContainsFunc(p.Symptoms, func(s Symptom) bool { return s.Check == e.Check && s.Target.Is(e.Target) })
		return e.State.Bad() && (isRoot || isSibling || isSymptom)
	})
}
