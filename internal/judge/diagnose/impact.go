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
	for i := range d.Rest {
		if f := &d.Rest[i]; f.Status == checks.Info && !statuses[IdentityOf(*f)].Bad() { // it may be an overruled message
			statuses[IdentityOf(*f)] = f.Status
		}
	}
	out := slices.Clone(findings)
	for i := range out {
		if !out[i].Status.Bad() {
			continue
		}
		if s := statuses[IdentityOf(out[i])]; s.Bad() || s == checks.Info {
			out[i].Status = s
		}
	}
	return out
}
