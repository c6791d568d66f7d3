package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/impact"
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
		f.Status = statuses[i]
	}
}

// Grade returns the findings with the severity that their impact gives them.
func (d Diagnosis) Grade(findings []checks.Finding) []checks.Finding {
	statuses := map[Identity]checks.Status{}
	for _, p := range d.Problems {
		for _, f := range p.Findings() {
			if id := IdentityOf(f); statuses[id] != checks.Critical {
				statuses[id] = f.Status
			}
		}
	}
	for _, f := range d.Rest {
		if k := IdentityOf(f); f.Status == checks.Info && !statuses[k].Bad() { // it may be an overruled message
			statuses[k] = f.Status
		}
	}
	out := slices.Clone(findings)
	for i, f := range out {
		if s := statuses[IdentityOf(f)]; (s.Bad() || s == checks.Info) && f.Status.Bad() {
			out[i].Status = s
		}
	}
	return out
}
