package answer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/report"
)

// startsWithPlan reports whether ktriage fix can apply a problem's first repair.
func startsWithPlan(p report.Problem) bool {
	repairs := p.Repairs()
	return p.FixCommand != "" && len(repairs) > 0 && repairs[0].Plan != nil
}

// hasCommandByHand reports whether the operator must paste more than the plan's command to complete the first repair.
func hasCommandByHand(p report.Problem) bool {
	return slices.ContainsFunc(p.Repairs()[0].ByHand(), func(step report.Remedy) bool { return step.Command != "" })
}

// withFixCommand replaces the commands of all planned steps with the problem's one command. lines has one line for each step.
func withFixCommand(lines []Line, p report.Problem) []Line {
	var first, last int
	for _, repair := range p.Repairs() {
		for i := range repair.Planned() {
			first = repair.First
			last = repair.First + i
			lines[last] = WithoutCommand(lines[last])
		}
	}
	switch {
	case len(p.Plans) > 1:
		return slices.Insert(lines, last+1, Line{Text: "This command lets you choose:", Command: p.FixCommand})
	case first < last:
		text := fmt.Sprintf("One command does steps %d to %d:", first+1, last+1)
		if last == first+1 {
			text = fmt.Sprintf("One command does steps %d and %d:", first+1, last+1)
		}
		return slices.Insert(lines, last+1, Line{Text: text, Command: p.FixCommand})
	}
	step := p.Steps()[last]
	step.Command = p.FixCommand
	number := lines[last].Number
	lines[last] = OfStep(step)
	lines[last].Number = number
	return lines
}

// WithoutCommand returns the line of a step that ktriage fix applies by itself.
func WithoutCommand(line Line) Line {
	if text, introducesCommand := strings.CutSuffix(line.Text, ":"); introducesCommand {
		line.Text = text + "."
	}
	line.Command = ""
	return line
}
