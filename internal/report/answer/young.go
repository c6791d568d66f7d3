package answer

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// mostMentions is how many findings that are no problem one row lists by default.
const mostMentions = 3

// young says what waits, but not yet long enough to be a problem. Beside a problem, it gets one line.
func (w writer) young() {
	all := slices.DeleteFunc(slices.Clone(w.r.Young), w.accountsFor)
	if len(all) == 0 {
		return
	}
	listed := 1
	if w.isCalm() {
		listed = w.most(len(all), mostMentions)
	}
	var lines []Line
	for _, x := range all[:listed] {
		line := Line{Text: layout.Sentence(report.Finding{Check: x.Check, Target: x.Target, Description: x.Description}.Headline())}
		for _, n := range x.Notes {
			if n.Role == checks.NoteReason && w.isCalm() {
				line.Details = append(line.Details, layout.Sentence(n.Text))
			}
		}
		if x.After != "" {
			line.Details = append(line.Details, "The wait follows this change: "+x.After+".")
		}
		lines = append(lines, line)
	}
	verdict := "It is too early to call that a problem."
	if len(all) > listed {
		verdict += " Add -v to see what else waits."
	}
	lines[listed-1].Details = append(lines[listed-1].Details, verdict)
	w.Rows[Waiting] = slices.Concat(lines, w.Rows[Waiting])
}

// notable lists the work that is slow, refused or held up, unless a problem may account for it.
func (w writer) notable() {
	if w.depth == Verbose { // it lists all findings
		return
	}
	var all []report.Finding
	for _, f := range w.r.Findings {
		if isNotable(f) && !w.mayBeVictim(f.Subject) {
			all = append(all, f)
		}
	}
	listed := min(len(all), mostMentions)
	for _, f := range all[:listed] {
		w.add(Noticed, OfFinding(f))
	}
	w.sayRest(Noticed, len(all)-listed, "observation", "-v")
}

func isNotable(f report.Finding) bool { return f.Notable && !f.Explained }

// accountsFor reports whether the report has the work already: as waiting pods, or as a likely victim of a problem.
func (w writer) accountsFor(x report.Young) bool {
	if w.mayBeVictim(x.Subject) {
		return true
	}
	isListed := slices.ContainsFunc(w.r.Waiting, func(pods report.Waiting) bool {
		return x.Target.Component == collectors.Pods || pods.Of == x.Subject.String()
	})
	return isListed && len(w.Rows[Waiting]) > 0 && x.After == ""
}

func (w writer) mayBeVictim(subject condition.Ref) bool {
	return slices.ContainsFunc(w.r.Problems, func(p report.Problem) bool {
		isInItsNamespace := p.Affected.Namespace != "" && p.Affected.Namespace == subject.Namespace
		return !p.Impact.Minor() || isInItsNamespace
	})
}

// whatWaits names the first thing that waits, for a headline.
func whatWaits(r *report.Report) string {
	if len(r.Waiting) == 0 {
		if subject := r.Young[0].Subject; subject.Name != "" {
			return subject.String() + " is waiting"
		}
		return "something is waiting"
	}
	pods := 0
	for _, x := range r.Waiting {
		pods += x.Pods
	}
	verb := " are waiting"
	if pods == 1 {
		verb = " is waiting"
	}
	owners := strings.TrimPrefix(r.Waiting[0].Of, "/")
	if len(r.Waiting) > 1 || r.Waiting[0].Others > 0 {
		owners += " and others"
	}
	return checks.Count(pods, "pod") + " (" + owners + ")" + verb
}

// whatIsNoticed names the subject of a notable finding, for a headline.
func whatIsNoticed(f report.Finding) string {
	if subject := f.Subject.String(); subject != "" {
		return "see the note on " + subject
	}
	return "some work is slow, refused or held up"
}
