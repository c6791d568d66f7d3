package report

import (
	"cmp"
	"path"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// nodeLocal lists the kinds of subjects that exist once per node.
var nodeLocal = []condition.RefKind{
	condition.RefProcess, condition.RefHost, condition.RefUnit, condition.RefFile, condition.RefDevice, condition.RefCertificate,
}

// describe returns the description that a report keeps of a finding. The hundreds that pass or are unknown have only
// their summary, because a report must fit into a ConfigMap.
func describe(f checks.Finding) checks.Description {
	if f.Status == checks.OK || f.Status == checks.Unknown || f.Status == checks.OutOfScope {
		return checks.Description{}
	}
	d := f.Described()
	d.Subject = cmp.Or(d.Subject, subject.Of(f.Target, f.Observation.Entity))
	if d.Subject.Node == "" && slices.Contains(nodeLocal, d.Subject.Kind) {
		d.Subject.Node = f.Target.Of
		if f.Target.Component == collectors.Host || path.IsAbs(d.Subject.Name) {
			d.Subject.Node = cmp.Or(f.Target.Of, f.Target.Node, f.Observation.Entity.Node, f.Viewpoint)
		}
	}
	return d
}

func isEnding(n checks.Note) bool { return n.Role == checks.NoteEnding }

// withoutEnding removes the note on why a finding has ended, which is the reason for its problem's state.
func withoutEnding(f checks.Finding) checks.Finding {
	f.Description = f.Described()
	f.Notes = slices.DeleteFunc(slices.Clone(f.Notes), isEnding)
	f.Summary = f.Sentence()
	return f
}

// HasEnded reports whether the finding is over.
func (f Finding) HasEnded() bool { return slices.ContainsFunc(f.Notes, isEnding) }

// HasEnded reports whether the symptom is over.
func (s Symptom) HasEnded() bool { return slices.ContainsFunc(s.Notes, isEnding) }

// note adds a note and the quotations behind it, and derives the summary again.
func (p *Problem) note(role checks.NoteRole, text string, quotes ...checks.Quote) {
	p.Notes = append(slices.Clip(p.Notes), checks.Note{Role: role, Text: text})
	p.Quotes = append(slices.Clip(p.Quotes), quotes...)
	p.Summary = p.Sentence()
}

// Root returns the finding that is the problem's cause, with the problem's status.
func (p Problem) Root() Also {
	return Also{Check: p.Check, Target: p.Target, Status: p.Status, Summary: p.Summary, Description: p.Description}
}

// QuotesCause reports whether a quotation says something that the cause does not.
func (p Problem) QuotesCause() bool {
	return slices.ContainsFunc(p.Quotes, func(q checks.Quote) bool { return !q.Paraphrased })
}
