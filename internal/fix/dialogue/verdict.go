package dialogue

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/outcome"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// await diagnoses until the problem is fixed or the time is up, and at least once. A person need not wait that long for the next plan.
func (l *Loop) await(ctx context.Context, before outcome.Baseline, view run.DoctorOptions, limit time.Duration) outcome.Outcome {
	before.Repaired = l.Console.Now()
	view.Node.SSH.Revisit = before.Viewpoints
	var result outcome.Outcome
	var obstacle string
	next := newSequel(l.latest)
	noteObstacle := func() {
		if now := result.Evidence[0]; now != obstacle || l.Console.ShowsProgress() {
			obstacle = now
			l.progress("waiting for up to %s: %s", checks.Span(limit), obstacle)
		}
	}
	l.progress("checking whether the problem is gone")
	_ = run.Until(ctx, limit, func() (bool, error) {
		if err := l.diagnose(ctx, view); err != nil {
			result = outcome.Outcome{Verdict: outcome.CannotTell, Evidence: []string{"the diagnosis has no result: " + err.Error()}}
		} else {
			result = before.Judge(l.latest)
		}
		if result.Verdict == outcome.Fixed {
			result = l.confirmFixed(ctx, before, view, result)
		}
		needsNextPlan := l.Interactive && result.Verdict == outcome.NotFixed && next.isDue(result.Remaining, l.Console.Now())
		return result.Verdict == outcome.Fixed || needsNextPlan || ctx.Err() != nil, nil
	}, noteObstacle)
	l.Console.EraseProgress()
	return result
}

// confirmFixed takes a short second look. A diagnosis lists objects when its window begins, so it misses a fault that
// returns during the window, such as a webhook that a GitOps controller creates again.
func (l *Loop) confirmFixed(ctx context.Context, before outcome.Baseline, view run.DoctorOptions, fixed outcome.Outcome) outcome.Outcome {
	view.Source.Window = time.Second
	view.Source.WindowSet = true
	view.Source.Probe.On = false
	view.Deep = false
	rep, err := l.Diagnose(ctx, view)
	if err != nil || ctx.Err() != nil {
		return fixed
	}
	if again := before.Judge(rep); again.Verdict == outcome.NotFixed {
		l.latest = rep
		return again
	}
	return fixed
}

// progress writes a line that a terminal erases again.
func (l *Loop) progress(format string, args ...any) {
	if l.Console.ShowsProgress() {
		l.Console.ProgressNote(format, args...)
	} else {
		l.Console.Note(format, args...)
	}
}

// verificationView returns the view with what the problem's own verification reads besides.
func (l *Loop) verificationView(p report.Problem) run.DoctorOptions {
	view := l.View
	for _, step := range p.Steps() {
		if d := step.Diagnosis; d != nil && step.Role == checks.Verify {
			view.Deep = view.Deep || d.Deep
			view.Source.Logs = view.Source.Logs || (d.Logs && !view.Source.NoFollowUp)
		}
	}
	return view
}

// addSequel says what is left to do after a plan, and how to take it back.
func (l *Loop) addSequel(s *layout.Screen, record *sequence.Record, result outcome.Outcome) {
	switch {
	case record.Stage.CanResume() && record.HasStarted():
		part.Row(s, "Resume", answer.Line{Text: "Once the obstacle is gone, continue the plan:", Command: l.resumeCommand(record)})
	case record.Stage == sequence.Applied && len(record.ByHand) > 0:
		fixview.ByHand(s, "By hand", record.ByHand)
	case result.Remaining != nil:
		l.addNext(s, *result.Remaining)
	case result.Verdict == outcome.CannotTell:
		s.Command("Next", l.doctorCommand())
	}
	undo := answer.Line{Text: "The changes are kept. To take them back:", Command: l.undoCommand(record)}
	if record.Stage != sequence.Applied { // a node may have restored its file by itself
		undo.Text = "To take back any edit that is still in effect:"
	}
	if record.CanUndo() {
		part.Row(s, "Undo", undo)
	}
}

// addNext names another plan for a problem that remains, or else what to examine.
func (l *Loop) addNext(s *layout.Screen, p report.Problem) {
	repairs := l.openRepairs(p)
	if i := slices.IndexFunc(repairs, hasPlan); i >= 0 {
		repair := repairs[i]
		if !l.isGuiding { // which offers it next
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
