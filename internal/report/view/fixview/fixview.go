// Package fixview draws the dialogue of ktriage fix: a problem, its choices, a plan, and the verdict.
package fixview

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/proof"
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

// Trial says what ktriage writes after a plan, in order to test it.
func Trial(s *layout.Screen, x proof.Proof, namespace string) {
	switch stages := x.Stages(); {
	case slices.Contains(stages, canary.Deployed):
		s.Row("Test", "Afterwards, ktriage creates and deletes a small pod in namespace "+namespace+".")
	case slices.Contains(stages, canary.Written):
		s.Row("Test", "Afterwards, ktriage creates and deletes a ConfigMap in namespace "+namespace+".")
	default:
		s.Row("Test", "Afterwards, ktriage requests a token in namespace "+namespace+".")
	}
}

var tones = map[proof.Verdict]layout.Tone{
	proof.Fixed: layout.Good, proof.Improved: layout.Warning, proof.NotFixed: layout.Critical, proof.CannotTell: layout.Unknown,
}

// Verdict gives the result of a proof. With verbose, it lists all tests that have passed.
func Verdict(s *layout.Screen, x proof.Proof, r proof.Result, after *report.Report, verbose bool) {
	headline, rest := layout.Capitalize(r.Evidence[0]), r.Evidence[1:]
	switch {
	case r.Verdict == proof.Fixed && r.Took > 0:
		headline += " (" + checks.Span(max(r.Took, time.Second).Round(time.Second)) + ")"
	case r.Verdict == proof.CannotTell:
		headline, rest = "Nothing shows that the problem is gone", r.Evidence
	case r.IsCauseGone:
		headline, rest = "The plan has done its part, but another fault is in the way", nil
	case r.Remaining != nil:
		headline, rest = answer.OfProblem(after, *r.Remaining, answer.Brief).Headline, nil
	}
	s.Headline(tones[r.Verdict], strings.ToUpper(string(r.Verdict)), headline)
	s.Gap()
	if r.Verdict == proof.Fixed && !verbose {
		return
	}
	var sentences []string
	for _, clause := range rest {
		sentences = append(sentences, layout.Sentence(clause))
	}
	s.Row("Evidence", sentences...)
	if r.Remaining != nil {
		Cause(s, after, *r.Remaining)
	}
}
