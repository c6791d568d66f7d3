package fixview

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A Step is one of a plan, with its number from 1.
type Step struct {
	Number int
	report.Remedy
	// Remarks are lines about the step as a whole, such as why it would be refused now.
	Remarks string
	// Changes has its preview, once for each node.
	Changes []Change
}

// A Change is what a step does to the cluster, or on one host.
type Change struct {
	Host string
	// Diff is a unified diff, or sentences. Notes has lines about its effects.
	Diff, Notes string
}

// Plan lists steps with their changes, and names those that cannot be undone. total is the number of steps in the whole plan.
func Plan(s *layout.Screen, steps []Step, total int) {
	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].leaveRestartToPreview()
		steps[i].leaveYAMLToResult()
		steps[i].leaveOwnerToRemedy()
	}
	list(s, steps, total, lineOf)
	var final []int
	for _, step := range steps {
		if step.Undo == "" {
			final = append(final, step.Number)
		}
	}
	isJournaled := func(step Step) bool { return step.Undo == effect.Journal }
	switch {
	case len(final) == len(steps):
		s.Row("Undo", "This cannot be undone.")
	case len(final) > 0:
		s.Row("Undo", stepNumbers(final)+" cannot be undone.")
	case slices.ContainsFunc(steps, isJournaled):
		s.Row("Undo", "What the plan edits is saved first, and can be restored.")
	}
}

// leaveRestartToPreview drops the remedy's sentence about a restart if a note of the preview says the same, from fresher facts.
func (step *Step) leaveRestartToPreview() {
	isInPreview := func(text string) bool {
		return slices.ContainsFunc(step.notes(), func(note string) bool { return strings.Contains(note, text) })
	}
	if isInPreview("restarts " + step.Restarts) {
		step.Restarts = ""
	}
	if step.Parts != nil && isInPreview(step.Parts.SideEffect) {
		parts := *step.Parts
		parts.SideEffect = ""
		step.Parts = &parts
	}
}

// leaveYAMLToResult keeps only the warning of a note that leads to YAML. The result has both, where the operator needs them.
func (step *Step) leaveYAMLToResult() {
	if step.Parts != nil && step.Parts.SourceYAML != "" {
		parts := *step.Parts
		parts.Source, parts.SourceYAML = step.Reverts, ""
		step.Parts = &parts
	}
}

// leaveOwnerToRemedy drops a preview's note about the object's owner if the remedy has one, which rests on the owner's settings.
func (step *Step) leaveOwnerToRemedy() {
	if step.Parts == nil || step.Parts.Source == "" {
		return
	}
	step.Changes = slices.Clone(step.Changes)
	for i, change := range step.Changes {
		notes := slices.DeleteFunc(splitLines(change.Notes), func(note string) bool { return strings.HasPrefix(note, ownership.NoteLead) })
		step.Changes[i].Notes = strings.Join(notes, "\n")
	}
}

// UndoPlan lists the steps that an undo takes back, with the changes that do so.
func UndoPlan(s *layout.Screen, steps []Step, total int) {
	list(s, steps, total, func(step report.Remedy) answer.Line { return answer.Line{Text: UndoTitle(step)} })
}

// UndoTitle is the sentence that says which step is taken back.
func UndoTitle(step report.Remedy) string { return "Undo: " + Title(step) }

// list shows each change below its step. What holds for several steps is said once, after them.
func list(s *layout.Screen, steps []Step, total int, word func(report.Remedy) answer.Line) {
	var all []string
	numbers := map[string][]int{}
	for _, step := range steps {
		for _, note := range slices.Concat(word(step.Remedy).Details, paragraphs(step.Remarks), step.notes()) {
			if !slices.Contains(all, note) {
				all = append(all, note)
			}
			numbers[note] = slices.Compact(append(numbers[note], step.Number))
		}
	}
	isShared := func(note string) bool { return len(numbers[note]) > 1 }

	label := "Plan"
	for i, step := range steps {
		line, lead := word(step.Remedy), s.Label(label)
		label = ""
		if total > 1 {
			lead += fmt.Sprintf("%d. ", step.Number)
		}
		s.Hang(lead, layout.Plain, line.Text)
		indent := term.Pad("", term.Columns(lead))
		for _, note := range slices.DeleteFunc(slices.Concat(line.Details, paragraphs(step.Remarks)), isShared) {
			Abridged(s, indent, note)
		}
		Abridged(s, indent, step.diffs(steps[:i]))
		for _, note := range slices.DeleteFunc(step.notes(), isShared) {
			Abridged(s, indent, note)
		}
	}
	label = "Note"
	for _, note := range all {
		if !isShared(note) {
			continue
		}
		subject := stepNumbers(numbers[note])
		if len(numbers[note]) == total {
			subject = "Each step"
		}
		Abridged(s, s.Label(label), subject+": "+layout.Capitalize(note))
		label = ""
	}
}

// diffs has each different change of a step once. It names the hosts, unless all get the same change and the title has them.
func (step Step) diffs(earlier []Step) (text string) {
	var distinct []Change
	hosts := map[string][]string{}
	for _, change := range step.Changes {
		key := changedLines(change.Diff)
		if hosts[key] == nil {
			distinct = append(distinct, change)
		}
		hosts[key] = append(hosts[key], change.Host)
	}
	isMissingInTitle := func(host string) bool { return !strings.Contains(Title(step.Remedy), host) }
	for _, change := range distinct {
		if change.Diff == "" {
			continue
		}
		key := changedLines(change.Diff)
		if change.Host != "" && (len(distinct) > 1 || slices.ContainsFunc(hosts[key], isMissingInTitle)) {
			text += "on " + phrase.And(hosts[key]) + ":\n"
		}
		text += cmp.Or(reference(change.Diff, earlier), change.Diff)
	}
	return text
}

// reference points to an earlier step that has only the same change, or is empty. The step's title names its object.
func reference(diff string, earlier []Step) string {
	differs := func(change Change) bool { return withoutOnlyHeading(change.Diff) != withoutOnlyHeading(diff) }
	for _, step := range earlier {
		if len(step.Changes) > 0 && !slices.ContainsFunc(step.Changes, differs) {
			return fmt.Sprintf("this is the same change as in step %d\n", step.Number)
		}
	}
	return ""
}

// notes has each note of a step's changes once. One that does not hold on every host names those on which it does.
func (step Step) notes() (notes []string) {
	hosts := map[string][]string{}
	for _, change := range step.Changes {
		for _, note := range paragraphs(change.Notes) {
			if hosts[note] == nil {
				notes = append(notes, note)
			}
			hosts[note] = slices.Compact(append(hosts[note], change.Host))
		}
	}
	for i, note := range notes {
		if len(hosts[note]) < len(step.Changes) {
			notes[i] = "on " + phrase.And(hosts[note]) + ": " + layout.Capitalize(note)
		}
	}
	return notes
}

func stepNumbers(numbers []int) string {
	var words []string
	for _, n := range numbers {
		words = append(words, strconv.Itoa(n))
	}
	if len(words) == 1 {
		return "Step " + words[0]
	}
	return "Steps " + phrase.And(words)
}
