package answer

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// PointerToSteps ends the line of a further problem that has steps, but no plan.
const PointerToSteps = " Add --full for its steps."

// otherProblems gives the cause of each further problem, and says how to get its steps.
func (w writer) otherProblems() {
	for _, p := range w.r.Problems[min(1, len(w.r.Problems)):] {
		line := Line{Status: &p.Status, Text: w.causeOfOther(p)}
		switch {
		case p.FixCommand != "":
			line.Text += " This command shows its plan, and asks before it applies it:"
			line.Command = p.FixCommand
		case len(p.Steps()) > 0:
			line.Text += PointerToSteps
		}
		w.add(Also, line)
	}
}

// causeOfOther returns the sentences about a further problem.
func (w writer) causeOfOther(p report.Problem) string {
	text := layout.Sentence(p.Root().Headline())
	if s, remains := aftermath(p); remains {
		return layout.Sentence(s.Headline()) + " That followed an earlier fault, which has ended. " + layout.Sentence(report.AtTheTime+p.Root().Headline())
	}
	if p.Condition == condition.FatalError { // only the quotation has the cause
		text = Line{Text: text, Details: texts(p.EntryRows())}.Prose()
	} else if p.Confidence == diagnose.SymptomOnly {
		text += " Its cause was not found."
	}
	effects := experiences(w.r, p)
	if len(effects) > 0 && p.Status == checks.Critical && !slices.Contains(experiences(w.r, w.r.Problems[0]), effects[0]) {
		text += " " + layout.Sentence(effects[0])
	}
	if p.State == condition.PhaseRecurring {
		text += " This keeps coming back."
	}
	return text
}

// aftermath returns the first symptom that has outlasted the cause of a problem.
func aftermath(p report.Problem) (_ report.Symptom, remains bool) {
	i := slices.IndexFunc(p.Symptoms, func(s report.Symptom) bool { return s.Status.Bad() })
	if !p.CauseEnded || i < 0 {
		return report.Symptom{}, false
	}
	return p.Symptoms[i], true
}
