package dialogue

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// withReverts lowers a result if an owner will or may revert one of the plan's edits by itself. The proof ends too early to see that.
func withReverts(result proof.Result, record *sequence.Record, latest *report.Report) proof.Result {
	for _, step := range record.Steps {
		warning := step.Remedy.Reverts
		if warning == "" && isSyncingAnyway(step, latest) {
			warning = ownerchain.SyncWarning
		}
		if result.Verdict == proof.Fixed && step.State == sequence.Done && warning != "" {
			result.Verdict = proof.Improved
			result.Evidence = append([]string{"the problem is gone for now, but " + warning}, result.Evidence...)
		}
	}
	return result
}

func dependsOnPause(record *sequence.Record) bool {
	return slices.ContainsFunc(record.Steps, func(step sequence.Step) bool { return len(step.Remedy.Lift) > 0 })
}

// isSyncingAnyway reports whether a step depends on the pause of an Application whose sync began between the diagnosis and that pause.
func isSyncingAnyway(step sequence.Step, latest *report.Report) bool {
	isOfStep := func(e checks.Evidence) bool {
		namesApplication := func(lift string) bool { return strings.Contains(lift, ownership.Application.Group+"/"+e.Value+" ") }
		return e.Field == ownerchain.SyncingField && slices.ContainsFunc(step.Remedy.Lift, namesApplication)
	}
	return latest != nil && slices.ContainsFunc(latest.Findings, func(f report.Finding) bool { return slices.ContainsFunc(f.Evidence, isOfStep) })
}

// plansUnderPausesOf returns the other plans whose edits last only as long as a pause that a plan has made.
func plansUnderPausesOf(record *sequence.Record, all []*sequence.Record) []*sequence.Record {
	var lifts []string
	for _, step := range record.Steps {
		if ownerchain.IsPause(step.Fix.Action) {
			lifts = append(lifts, step.Remedy.Lift...)
		}
	}
	isProtected := func(step sequence.Step) bool {
		return step.State == sequence.Done && slices.ContainsFunc(step.Remedy.Lift, func(lift string) bool { return slices.Contains(lifts, lift) })
	}
	return slices.DeleteFunc(all, func(other *sequence.Record) bool {
		return !other.Created.After(record.Created) || other.Cluster != record.Cluster || !slices.ContainsFunc(other.Steps, isProtected)
	})
}

// addSources says what is left to change in the sources of the objects that a plan has edited, and which pauses to lift then.
func addSources(s *layout.Screen, record *sequence.Record) {
	var notes []answer.Line
	for _, step := range record.Steps {
		if parts := step.Remedy.Parts; step.State == sequence.Done && parts != nil && parts.Source != "" {
			notes = append(notes, answer.Line{Text: layout.Sentence(parts.Source), YAML: parts.SourceYAML})
		}
	}
	part.Row(s, "Source", slices.CompactFunc(notes, func(a, b answer.Line) bool { return a.Text == b.Text && a.YAML == b.YAML })...)
	var lifts []answer.Line
	for _, step := range record.Steps { // a parent comes first, so that its child resumes with the corrected spec
		for _, lift := range step.Remedy.Lift {
			isListed := slices.ContainsFunc(lifts, func(line answer.Line) bool { return line.Command == lift })
			if step.State == sequence.Done && !isListed {
				lifts = append(lifts, answer.Line{Command: lift})
			}
		}
	}
	for i := 1; i < len(lifts); i++ {
		lifts[i].Text = "Let the owner sync. Run this only if ktriage doctor still reports the pause then:"
	}
	if len(lifts) > 0 {
		lifts[0].Text = "The owner is paused. Lift the pause after you have corrected the source:"
		part.Row(s, "Pause", lifts...)
	}
}
