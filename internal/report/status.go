package report

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/impact"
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
type Awaited struct {
	Check checks.ID
	// Namespace, if set, is the only one in which the finding was repaired.
	Namespace string
}

// ParseAwaited reads CHECK or CHECK@NAMESPACE.
func ParseAwaited(s string) Awaited {
	check, namespace, _ := strings.Cut(s, "@")
	return Awaited{checks.ID(check), namespace}
}

func (a Awaited) String() string { return joinNonEmpty("@", string(a.Check), a.Namespace) }

// IsValid reports whether its namespace, if it has one, could exist.
func (a Awaited) IsValid() bool {
	return a.Namespace == "" || len(validation.IsDNS1123Label(a.Namespace)) == 0
}

// excludes reports whether a problem is confined to another namespace than the awaited one.
func (a Awaited) excludes(affected impact.Affected) bool {
	return a.Namespace != "" && affected.Namespace != "" && affected.Namespace != a.Namespace
}

// Tolerable reports whether a wait for a repair can accept a problem: it is a warning without the awaited finding, and
// is either limited or impairs no function.
func (r *Report) Tolerable(p Problem, awaited Awaited) bool {
	isElsewhere := p.Check == awaited.Check && awaited.excludes(p.Affected) // a symptom may cover more namespaces than its cause
	isAwaited := p.Involves(awaited.Check) && !isElsewhere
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
