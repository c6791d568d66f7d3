package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/judge/trait"
)

// weigh sets the impact of a problem, and by that the severity of its findings.
func (t *topology) weigh(p *Problem) {
	findings := []*checks.Finding{&p.Root}
	for i := range p.Siblings {
		findings = append(findings, &p.Siblings[i])
	}
	for i := range p.Symptoms {
		findings = append(findings, &p.Symptoms[i].Finding)
	}
	var subjects []assess.Subject
	for _, f := range findings {
		s := locate(f)
		if f.Observation.Logged && f.Observation.Entity.Program == "" && len(f.Values(c.Role)) == 0 {
			s.programs = nil // its target is what the message is about, not who wrote it
		}
		subjects = append(subjects, assess.Subject{Finding: *f, Programs: s.programs, Node: s.node, Redundant: f.Status != checks.Unknown && t.redundant(f, s)})
	}
	var statuses []checks.Status
	p.Impact, statuses = assess.ImpactOf(subjects)
	for i, f := range findings {
		f.Status = statuses[i]
	}
}

// redundant reports whether the programs of a finding are seen to serve despite it:
// etcd has a quorum, and any other has an instance that responds on another node.
func (t *topology) redundant(f *checks.Finding, s scope) bool {
	if kind := f.Observation.Kind; trait.HarmOf(kind) == trait.Outage && kind != c.EtcdNoLeader && kind != c.QuorumLost {
		return false // it holds for every member
	}
	serves := func(program c.Program) bool {
		if program == c.Etcd {
			return slices.ContainsFunc(t.byKind[c.QuorumLost], func(o *observation) bool { return o.State == c.Absent })
		}
		return slices.ContainsFunc(t.byKind[c.ProcessDown], func(o *observation) bool {
			elsewhere := s.node != "" && o.node != "" && o.node != s.node || s.node == "" && f.Observation.Logged
			return o.State == c.Absent && slices.Contains(o.programs, program) && elsewhere
		})
	}
	return len(s.programs) > 0 && !slices.ContainsFunc(s.programs, func(p c.Program) bool { return !serves(p) })
}

// Grade returns the findings with the severity that their impact gives them.
func (d Diagnosis) Grade(findings []checks.Finding) []checks.Finding {
	type key struct {
		check           checks.ID
		target, summary string
	}
	statuses := map[key]checks.Status{}
	for _, p := range d.Problems {
		for _, f := range p.Findings() {
			statuses[key{f.Check, f.Target.String(), f.Summary}] = f.Status
		}
	}
	out := slices.Clone(findings)
	for i, f := range out {
		if s := statuses[key{f.Check, f.Target.String(), f.Summary}]; s.Bad() && f.Status.Bad() {
			out[i].Status = s
		}
	}
	return out
}
