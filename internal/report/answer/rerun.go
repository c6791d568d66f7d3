package answer

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
)

// separateRerun takes a first step that only runs ktriage again out of the fix. If the repair is certain and has a command, it leads.
// The run then becomes an option. Otherwise the run and the other read-only steps come first, in their own row.
func (rows Rows) separateRerun(p report.Problem) {
	steps, fix := p.Steps(), rows[Fix]
	if len(fix) < 2 || steps[0].Parts == nil || !steps[0].Parts.Rerun {
		return
	}
	isUncertain := func(s report.Remedy) bool {
		return s.Risk == checks.Dangerous || (s.Parts != nil && (s.Parts.Decides || s.Parts.If != ""))
	}
	isReferredTo := startsWithPlan(p) || slices.ContainsFunc(steps, func(s report.Remedy) bool { return s.UndoCommand != "" }) // by its number
	looks := p.Repairs()[0].First
	if p.Confidence != diagnose.Confirmed || steps[looks].Command == "" || slices.ContainsFunc(steps, isUncertain) || isReferredTo {
		rows[Next], rows[Fix] = fix[:looks:looks], fix[looks:]
		return
	}
	rerun := WithoutCommand(fix[0])
	rerun.Number, rerun.Command = 0, steps[0].Command
	rerun.Text += " That run may find a more exact repair:"
	rows.add(Options, rerun)

	fix = fix[1:]
	isAlone := !slices.ContainsFunc(fix[1:], func(line Line) bool { return line.Number > 0 })
	for i := range fix {
		if fix[i].Number = max(0, fix[i].Number-1); isAlone {
			fix[i].Number = 0
		}
	}
	rows[Fix] = fix
}
