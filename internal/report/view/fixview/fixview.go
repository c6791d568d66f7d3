// Package fixview draws the dialogue of ktriage fix: a problem, its choices, a plan, and the verdict.
package fixview

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/outcome"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Headline states a problem in one line.
func Headline(s *layout.Screen, rep *report.Report, p report.Problem) {
	part.Headline(s, p.Status, answer.OfProblem(rep, p, answer.Brief).Headline)
}

// Cause adds the rows that explain a problem.
func Cause(s *layout.Screen, rep *report.Report, p report.Problem) {
	rows := answer.OfProblem(rep, p, answer.Brief).Rows
	for _, topic := range answer.Paragraphs[0] {
		part.Row(s, topic.Label(), rows[topic]...)
	}
}

// NothingToFix is the screen of a report without a problem.
func NothingToFix(s *layout.Screen, rep *report.Report) {
	part.Headline(s, rep.Status, part.NothingToFix(rep.Status))
	if rep.Status == checks.Unknown {
		s.Gap()
		s.Command("Next", rep.WithFlags("ktriage doctor"))
	}
}

// Choices lists the repairs of a problem with their costs. With withCommands, each plan has the command that applies it.
func Choices(s *layout.Screen, repairs []report.Repair, withCommands bool) {
	var lines []answer.Line
	for i, repair := range repairs {
		line := answer.Line{Number: i + 1}
		for _, step := range repair.Steps {
			of := lineOf(step)
			line.Details = slices.Concat(line.Details, []string{of.Text}, of.Details)
		}
		switch {
		case repair.Plan == nil:
			line.Details = append(line.Details, "You do this by hand.")
		case withCommands:
			line.Command = repair.Plan.Command
		}
		lines = append(lines, line)
	}
	part.Row(s, "Choose", lines...)
}

// lineOf words a step without its command, and without reference to another repair.
func lineOf(step report.Remedy) answer.Line {
	step.Alternative = false
	return answer.WithoutCommand(answer.OfStep(step))
}

// Title is the sentence that says what a step does.
func Title(step report.Remedy) string {
	step.Then = false
	return lineOf(step).Text
}

// ByHand lists steps with their commands.
func ByHand(s *layout.Screen, label string, steps []report.Remedy) {
	var lines []answer.Line
	for _, step := range steps {
		step.Alternative = false
		lines = append(lines, answer.OfStep(step))
	}
	part.Row(s, label, lines...)
}

// A Step is one of a plan, with its number from 1.
type Step struct {
	Number int
	report.Remedy
}

// Plan sums up steps, and names those that cannot be undone. total is the number of steps in the whole plan.
func Plan(s *layout.Screen, steps []Step, total int) {
	var lines []answer.Line
	var final []string
	for _, step := range steps {
		line := lineOf(step.Remedy)
		if total > 1 {
			line.Number = step.Number
		}
		lines = append(lines, line)
		if step.Undo == "" {
			final = append(final, strconv.Itoa(step.Number))
		}
	}
	part.Row(s, "Plan", lines...)
	isJournaled := func(step Step) bool { return step.Undo == effect.Journal }
	switch {
	case len(final) == len(steps):
		s.Row("Undo", "This cannot be undone.")
	case len(final) > 0:
		s.Row("Undo", noun(len(final))+" "+phrase.And(final)+" cannot be undone.")
	case slices.ContainsFunc(steps, isJournaled):
		s.Row("Undo", "What the plan edits is saved first, and can be restored.")
	}
}

func noun(steps int) string {
	if steps == 1 {
		return "Step"
	}
	return "Steps"
}

// Output adds what a command has printed, below a lead.
func Output(s *layout.Screen, lead, text string) {
	for line := range strings.Lines(text) {
		s.Raw(lead + s.Paint(layout.Plain, strings.TrimSuffix(line, "\n")))
	}
}

// Counter is the lead of a step that runs, such as "  1/3  ".
func Counter(number, total int) string { return fmt.Sprintf("  %d/%d  ", number, total) }

// Verdict says whether a problem is gone, and how that is known. after is nil if the cluster could not be diagnosed.
func Verdict(s *layout.Screen, before outcome.Baseline, o outcome.Outcome, after *report.Report) {
	state := strings.ToUpper(string(o.Verdict))
	switch o.Verdict {
	case outcome.Fixed:
		s.Headline(layout.Good, state, "The problem is gone")
	case outcome.NotFixed:
		s.Headline(layout.Critical, state, answer.OfProblem(after, *o.Remaining, answer.Brief).Headline)
	case outcome.CannotTell:
		s.Headline(layout.Unknown, state, "Nothing shows that the problem is gone")
	}
	s.Gap()
	if o.Remaining == nil || o.Remaining.ID != before.ID {
		s.Row("Was", layout.Sentence(before.Headline))
	}
	if o.Verdict == outcome.NotFixed {
		Cause(s, after, *o.Remaining)
		return
	}
	var sentences []string
	for _, clause := range o.Evidence {
		sentences = append(sentences, layout.Sentence(clause))
	}
	s.Row("Evidence", sentences...)
}
