package dialogue

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// addSequel says what is left to do after a plan, and how to take it back.
func (l *Loop) addSequel(s *layout.Screen, record *sequence.Record, result proof.Result) {
	switch {
	case record.Stage.CanResume() && record.HasStarted():
		part.Row(s, "Resume", answer.Line{Text: "Once the obstacle is gone, continue the plan:", Command: l.resumeCommand(record)})
	case record.Stage == sequence.Applied && len(record.ByHand) > 0:
		fixview.ByHand(s, "By hand", record.ByHand)
	case result.Remaining != nil:
		l.addNext(s, *result.Remaining)
	case result.OtherNode() != "" && !l.View.Node.SSH.On: // no other pod may show that node's fault yet
		s.Command("Next", l.doctorCommand(command.OverSSH(result.OtherNode()).Flags()...))
	case result.Verdict != proof.Fixed:
		s.Command("Next", l.doctorCommand())
	}
	undo := answer.Line{Text: "The changes are kept. To take them back:", Command: l.undoCommand(record)}
	switch {
	case !record.CanUndo():
	case record.Stage != sequence.Applied: // a node may have restored its file by itself
		undo.Text = "To take back any edit that is still in effect:"
		part.Row(s, "Undo", undo)
	case result.Verdict == proof.Fixed || result.IsCauseGone:
		s.Raw(s.Label("Undo") + s.Paint(layout.Code, undo.Command))
	default:
		part.Row(s, "Undo", undo)
	}
}

// addNext names another plan for a problem that remains, or else what to examine.
func (l *Loop) addNext(s *layout.Screen, p report.Problem) {
	repairs := l.openRepairs(p)
	if i := slices.IndexFunc(repairs, hasPlan); i >= 0 {
		repair := repairs[i]
		if !l.Interactive { // a person is offered it next
			part.Row(s, "Next", answer.Line{Text: fixview.Title(repair.Steps[0]), Command: repair.Plan.Command})
		}
		return
	}
	isLook := func(step report.Remedy) bool { return step.Role == checks.Inspect && step.Command != "" }
	options := slices.Concat(p.Steps(), p.Remedies)
	if i := slices.IndexFunc(options, isLook); i >= 0 {
		fixview.ByHand(s, "Next", options[i:i+1])
		return
	}
	s.Command("Next", l.doctorCommand("--full"))
}

func (l *Loop) doctorCommand(flags ...string) string {
	return l.Connection.Command(command.Args{"doctor"}.With(l.View.ViewFlags()...).With(flags...).String())
}

// addInterruption says what an interrupted plan has changed. stopped is nil if only its proof was interrupted.
func addInterruption(s *layout.Screen, record *sequence.Record, stopped *sequence.StepError) {
	var done []string
	for _, step := range record.Steps {
		if step.State == sequence.Done {
			done = append(done, fixview.Title(step.Remedy))
		}
	}
	isUnfinished := stopped != nil && stopped.Result == sequence.Stopped
	headline := fmt.Sprintf("The plan has done %d of %s", len(done), checks.Count(len(record.Steps), "step"))
	switch {
	case stopped == nil:
		headline += ", but its result was not checked"
	case len(done) == 0 && stopped.Result == sequence.Restored:
		headline = "The change was taken back, so nothing is changed"
	}
	s.Headline(layout.Warning, "INTERRUPTED", headline)
	s.Gap()
	s.Row("Done", slices.Compact(done)...)
	if isUnfinished {
		s.Row("Partly", fixview.Title(record.Steps[stopped.Step].Remedy))
	}
}

// addNothingLeft ends a run that has fixed the last problem.
func (l *Loop) addNothingLeft(s *layout.Screen) {
	note := "No other problem was found."
	switch {
	case l.latest.Totals.Unknown > 0 && l.latest.Status == checks.Unknown:
		note = "No other problem was found, but some checks could not run."
	case l.isLastLook():
		note = "No other problem was found. Latencies were not measured again."
	}
	s.Row("Note", note)
}
