package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/function"
)

// weigh sets the impact of a problem, and by that the severity of its findings.
func (t *topology) weigh(p *Problem, functions []function.Status) {
	findings := []*checks.Finding{&p.Root}
	for i := range p.Siblings {
		findings = append(findings, &p.Siblings[i])
	}
	for i := range p.Symptoms {
		findings = append(findings, &p.Symptoms[i].Finding)
	}
	var subjects []impact.Subject
	for _, f := range findings {
		subjects = append(subjects, impact.Subject{Subject: t.place(f, locate(f)), Functions: functions})
	}
	var statuses []checks.Status
	p.Impact, statuses = impact.Of(subjects)
	if p.Confidence == Risk && slices.ContainsFunc(subjects, impact.Subject.ShowsTrouble) {
		p.Confidence = Likely
	}
	p.Impact.Dormant = p.Course().Dormant
	for i, f := range findings {
		revise.Grade(f, statuses[i], gradeReason(statuses[i]))
	}
}

// Grade returns the findings with the severity that their impact gives them.
func (d Diagnosis) Grade(findings []checks.Finding) []checks.Finding {
	graded := map[Identity]checks.Finding{}
	for _, p := range d.Problems {
		for _, f := range p.Findings() {
			if id := IdentityOf(f); graded[id].Status != checks.Critical {
				graded[id] = f
			}
		}
	}
	for i := range d.Rest {
		if f := &d.Rest[i]; f.Status == checks.Info && !graded[IdentityOf(*f)].Status.Bad() { // it may be an overruled message
			graded[IdentityOf(*f)] = *f
		}
	}
	out := slices.Clone(findings)
	for i := range out {
		if !out[i].Status.Bad() {
			continue
		}
		if g := graded[IdentityOf(out[i])]; g.Status.Bad() || g.Status == checks.Info {
			revise.Follow(&out[i], g)
		}
	}
	return out
}

func gradeReason(status checks.Status) string {
	if status == checks.Critical {
		return "it stops a function of the control plane, or blocks workloads in the whole cluster"
	}
	return "it affects only some requests, workloads or namespaces"
}
