package report

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/analysis/identity"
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
	isCause := p.Check == id || slices.ContainsFunc(p.Also, func(a Also) bool { return a.Check == id })
	return isCause || slices.ContainsFunc(p.Symptoms, func(s Symptom) bool { return s.Check == id })
}

// An Awaited is the finding whose repair a run waits for: the value of --wait-for.
type Awaited = advise.Awaited

// ParseAwaited reads the ID of a problem, CHECK or CHECK@NAMESPACE.
func ParseAwaited(s string) Awaited {
	if identity.IsID(s) {
		return Awaited{Problem: s}
	}
	check, namespace, _ := strings.Cut(s, "@")
	return Awaited{Check: checks.ID(check), Namespace: namespace}
}

// Recognize adds the identity of an awaited problem, so that a later run finds it even if it has shrunk and has another ID.
func (r *Report) Recognize(awaited Awaited) Awaited {
	i := slices.IndexFunc(r.Problems, func(p Problem) bool { return p.ID == awaited.Problem })
	if i >= 0 && awaited.Problem != "" {
		awaited.Identity = r.Problems[i].Identity
	}
	return awaited
}

// Tolerable reports whether a wait for a repair can accept a problem: it is a warning without the awaited finding, and
// is either limited or impairs no function.
func (r *Report) Tolerable(p Problem, awaited Awaited) bool {
	isElsewhere := p.Check == awaited.Check && awaited.Excludes(p.Affected) // a symptom may cover more namespaces than its cause
	isAwaited := p.Involves(awaited.Check) && !isElsewhere
	if awaited.Problem != "" {
		isAwaited = p.HasID(awaited.Problem) || slices.ContainsFunc(slices.Concat(p.AllParts(), p.Effects), awaited.Identity.Overlaps)
	}
	return p.Status == checks.Warning && !isAwaited && (p.Impact.Minor() || !slices.ContainsFunc(r.Functions, p.Impairs))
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
