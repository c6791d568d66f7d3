package dialogue

import (
	"slices"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// withReverts lowers a result if an owner will or may revert one of the plan's edits by itself. The proof ends too early to see that.
func withReverts(result proof.Result, record *sequence.Record) proof.Result {
	reverted := slices.IndexFunc(record.Steps, func(s sequence.Step) bool { return s.State == sequence.Done && s.Remedy.Reverts != "" })
	if reverted < 0 || result.Verdict != proof.Fixed {
		return result
	}
	result.Verdict = proof.Improved
	result.Evidence = append([]string{"the problem is gone for now, but " + record.Steps[reverted].Remedy.Reverts}, result.Evidence...)
	return result
}

// addSources says what is left to change in the sources of the objects that a plan has edited, and which pauses to lift then.
func addSources(s *layout.Screen, record *sequence.Record) {
	var notes []string
	for _, step := range record.Steps {
		if parts := step.Remedy.Parts; step.State == sequence.Done && parts != nil && parts.Source != "" {
			notes = append(notes, layout.Sentence(parts.Source))
		}
	}
	s.Row("Source", slices.Compact(notes)...)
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
