// Package fixview draws the dialogue of ktriage fix: a problem, its choices, a plan, and the verdict.
package fixview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/canary"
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

// Cause adds the rows that explain a problem. Unless it is verbose, it has only the evidence that decides.
func Cause(s *layout.Screen, rep *report.Report, p report.Problem, verbose bool) {
	rows := answer.OfProblem(rep, p, answer.Brief).Rows
	if !verbose {
		keepDecisive(rows)
	}
	for _, topic := range answer.Paragraphs[0] {
		part.Row(s, topic.Label(), rows[topic]...)
	}
}

// keepDecisive keeps the first change, and the evidence that no screen leaves out, such as a quoted error or a caveat.
// If that leaves nothing to bear the cause out, it keeps the first evidence that supports it.
func keepDecisive(rows answer.Rows) {
	rows[answer.Changed] = rows[answer.Changed][:min(1, len(rows[answer.Changed]))]
	evidence := rows[answer.Evidence]
	isOptional := func(line answer.Line) bool { return line.Priority != report.Required }
	rows[answer.Evidence] = slices.DeleteFunc(slices.Clone(evidence), isOptional)
	if len(rows[answer.Evidence])+len(rows[answer.Changed])+len(rows[answer.Time]) > 0 {
		return
	}
	if i := slices.IndexFunc(evidence, func(line answer.Line) bool { return line.Priority == report.Supporting }); i >= 0 {
		rows[answer.Evidence] = evidence[i : i+1]
	}
}

// NothingToFix is the screen of a report without a problem.
func NothingToFix(s *layout.Screen, rep *report.Report) {
	headline, hasMoreToTell := part.NothingToFix(rep.Status), rep.Status == checks.Unknown
	if rep.Scope != nil && rep.Scope.Workload != nil {
		headline = "Nothing to fix was found for " + rep.Scope.Workload.Ref.String()
		hasMoreToTell = rep.Status != checks.OK || rep.Scope.Others > 0
	}
	part.Headline(s, rep.Status, headline)
	if hasMoreToTell {
		s.Gap()
		s.Command("Next", rep.WithFlags("ktriage doctor"))
	}
}

// OldProblems lists the problems of a report in which none is new.
func OldProblems(s *layout.Screen, rep *report.Report) {
	part.Headline(s, rep.Status, "No new problem was found")
	s.Gap()
	var lines []answer.Line
	for i, p := range rep.Problems {
		age := "ktriage first saw it " + checks.Span(rep.StartedAt.Sub(p.KnownSince).Round(time.Minute)) + " ago."
		lines = append(lines, answer.Line{Number: i + 1, Details: []string{layout.Sentence(answer.OfProblem(rep, p, answer.Brief).Headline), age}})
	}
	part.Row(s, "Older", lines...)
}

// Choices lists the repairs of a problem with their costs. With withCommands, each plan has the command that applies it.
func Choices(s *layout.Screen, repairs []report.Repair, withCommands bool) {
	var lines []answer.Line
	for i, repair := range repairs {
		line := answer.Line{Number: i + 1}
		for _, step := range repair.Steps {
			of := lineOf(step)
			line.Details = slices.Concat(line.Details, []string{of.Text}, of.Details)
			if line.YAML != "" && of.YAML != "" {
				line.YAML += "\n---\n"
			}
			line.YAML += of.YAML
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

// Counter is the lead of a step that runs, such as "  1/3  ".
func Counter(number, total int) string { return fmt.Sprintf("  %d/%d  ", number, total) }

// Tests says what ktriage writes in order to test a repair: the objects of its edits' tests, and those of the stages of
// its proof's canary, which runs in a namespace.
func Tests(s *layout.Screen, ofEdits canary.Footprint, stages []canary.Stage, namespace string) {
	objects := canary.FootprintOf(namespace, stages)
	objects.Add(ofEdits)
	var actions []string
	if len(objects) > 0 {
		actions = append(actions, "creates and deletes "+objects.String())
	}
	if slices.Contains(stages, canary.Issued) {
		actions = append(actions, "requests a token in namespace "+namespace)
	}
	if len(actions) > 0 {
		s.Row("Test", "ktriage "+strings.Join(actions, ", and ")+".")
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
	case r.Restored != "":
		headline, rest = layout.Capitalize(r.Restored)+" again, but a part of the problem is left", r.Evidence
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
		Cause(s, after, *r.Remaining, verbose)
	}
}
