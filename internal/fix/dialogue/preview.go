package dialogue

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// drawWholePreviews prints what each command shows in a dry run, if the dialogue is verbose.
func (l *Loop) drawWholePreviews(record *sequence.Record, previews []sequence.Preview) {
	if !l.Verbose {
		return
	}
	for _, preview := range previews {
		l.draw(func(s *layout.Screen) {
			if len(record.Steps) > 1 {
				s.Text(layout.Strong, fmt.Sprintf("Step %d of %d", preview.Step+1, len(record.Steps)))
			}
			fixview.Abridged(s, "", caveat(preview))
			fixview.Output(s, "", preview.Text)
		})
	}
}

// stepsOf returns the steps of a plan for its screen. They have their changes, unless those were printed whole.
func (l *Loop) stepsOf(record *sequence.Record, previews []sequence.Preview) (steps []fixview.Step) {
	for _, preview := range previews {
		step := fixview.Step{Number: preview.Step + 1, Remedy: record.Steps[preview.Step].Remedy}
		if !l.Verbose {
			step.Remarks = caveat(preview) + preview.Printed
			for _, shown := range preview.Shown {
				step.Changes = append(step.Changes, fixview.Change{Host: shown.Host, Diff: shown.Diff, Notes: shown.Text})
			}
		}
		steps = append(steps, step)
	}
	return steps
}

// caveat says why a preview does not show what its step will do, or is empty.
func caveat(preview sequence.Preview) string {
	switch {
	case preview.IsUnneeded:
		return "At present, this has nothing to change.\n"
	case preview.Obstacle != nil:
		reason := strings.ReplaceAll(redact.Setting(preview.Obstacle.Error()), "\n", "\n  ")
		return "This is checked again after the earlier steps. At present it would be refused: " + reason + "\n"
	case preview.Restores:
		return "This was interrupted. It is first taken back, as shown here, and then repeated if it still fits.\n"
	}
	return ""
}

// leaveOutNamedDeletion drops the line for a deleted object if the step's title says the same.
func leaveOutNamedDeletion(shown *fixview.Step, step sequence.Step) {
	object, isObject := step.Fix.Action.(*edit.Object)
	isDeletion := isObject && len(object.Changes) == 1 && object.Changes[0].Op == edit.Delete
	if !isDeletion || step.State != sequence.Pending || len(shown.Changes) != 1 {
		return
	}
	title := strings.ToLower(fixview.Title(step.Remedy))
	if strings.Contains(title, "delete ") && strings.Contains(title, object.Name) {
		shown.Changes[0].Diff = ""
	}
}

// testObjects returns what the edits create for their tests, unless their whole previews have said that.
func (l *Loop) testObjects(previews []sequence.Preview) (objects canary.Footprint) {
	if l.Verbose {
		return nil
	}
	for _, preview := range previews {
		for _, shown := range preview.Shown {
			objects.Add(shown.TestObjects)
		}
	}
	return objects
}
