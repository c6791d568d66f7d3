package answer

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Steps returns only the rows that say what to do about a problem. Each step has its own command.
func Steps(p report.Problem) Rows {
	rows := Rows{}
	rows.addSteps(p, Full)
	rows.separateRerun(p)
	return rows
}

func (rows Rows) addSteps(p report.Problem, depth Depth) {
	steps, topic := p.Steps(), Next
	isShort := depth == Brief && startsWithPlan(p)
	if last := len(steps) - 1; last >= 0 && steps[last].Role == checks.Verify {
		if !isShort || hasCommandByHand(p) {
			rows.add(Verify, verifyLine(steps[last]))
		}
		steps = steps[:last]
	}
	if slices.ContainsFunc(steps, func(s report.Remedy) bool { return s.Role.Or(s.Risk) == checks.Repair }) {
		topic = Fix
	}
	var lines []Line
	for i, step := range steps {
		if step.UndoCommand != "" { // within a sentence it would be wrapped, and would come before the repair
			step.Undo = effect.Needless
		}
		line := OfStep(withoutRepetition(step, steps[:i]))
		if len(steps) > 1 {
			line.Number = i + 1
		}
		lines = append(lines, line)
	}
	if isShort {
		lines = withFixCommand(lines, p)
	} else if p.FixCommand != "" && !startsWithPlan(p) {
		lines = append(lines, Line{Text: "This command lets you choose:", Command: p.FixCommand})
	} else if p.FixCommand != "" {
		lines = append(lines, Line{Text: "ktriage can apply this, and then say whether the problem is gone:", Command: p.FixCommand})
	}
	rows.add(topic, append(lines, undoLines(steps)...)...)
	if p.NoRepair != "" {
		rows.say(topic, "ktriage offers no repair, because "+p.NoRepair)
	}
	for _, clause := range p.Withheld() {
		rows.say(topic, clause)
	}
	if slices.ContainsFunc(steps, func(s report.Remedy) bool { return s.Assumes != "" }) {
		rows.say(topic, report.Assumption)
	}
}

// withoutRepetition shortens the note on an owner that an earlier step has to its warning. A step that repeats the one before it on
// another node also loses its conditions and side effects.
func withoutRepetition(step report.Remedy, earlier []report.Remedy) report.Remedy {
	if step.Parts == nil || len(earlier) == 0 {
		return step
	}
	parts, last := *step.Parts, earlier[len(earlier)-1]
	if slices.ContainsFunc(earlier, func(s report.Remedy) bool {
		return s.Parts != nil && s.Parts.Source == parts.Source && s.Parts.SourceYAML == parts.SourceYAML
	}) {
		parts.Source, parts.SourceYAML = step.Reverts, ""
	}
	if step.Then && last.Parts != nil && step.GivesUp != "" && step.GivesUp == last.GivesUp && step.Restarts == "" {
		elsewhere := *last.Parts
		if elsewhere.Where = step.Parts.Where; elsewhere == *step.Parts {
			parts, step.GivesUp = advice.Parts{Action: "do the same", Where: parts.Where, Confined: true}, ""
		}
	}
	step.Parts = &parts
	return step
}

// undoLines has each command that takes some of the steps back.
func undoLines(steps []report.Remedy) (lines []Line) {
	numbers := map[string][]string{}
	for i, step := range steps {
		if step.UndoCommand == "" {
			continue
		}
		if numbers[step.UndoCommand] == nil {
			lines = append(lines, Line{Command: step.UndoCommand})
		}
		numbers[step.UndoCommand] = append(numbers[step.UndoCommand], strconv.Itoa(i+1))
	}
	for i, line := range lines {
		switch of := numbers[line.Command]; {
		case len(steps) == 1:
			lines[i].Text = "To undo it:"
		case len(of) == 1:
			lines[i].Text = "To undo step " + of[0] + ", in the same place:"
		default:
			lines[i].Text = "To undo steps " + phrase.And(of) + ", in the same places:"
		}
	}
	return lines
}

// verifyLine leaves out the title of the usual verification, for which the label says enough.
func verifyLine(step report.Remedy) Line {
	switch {
	case !step.IsUsualVerification():
		line := OfStep(step)
		if rest, ok := strings.CutPrefix(line.Text, "Verify that "); ok {
			line.Text = "Check that " + rest
		}
		return line
	case step.Place != "" && step.Parts != nil:
		return Line{Text: "Run this as root on " + step.Parts.Where + ":", Command: step.Command}
	case step.Machines() != "":
		return OfStep(step)
	}
	return Line{Command: step.Command}
}

// OfStep starts with the step's verb. Its conditions and side effects follow directly, so that "this" refers to the step.
func OfStep(step report.Remedy) Line {
	line := Line{Text: layout.Sentence(step.Title), Command: step.Command} // the title of an older report has it all
	if parts := step.Parts; parts != nil {
		line.YAML = parts.SourceYAML
		clauses := strings.Split(parts.Action, "; ") // the first has the verb, and the others explain it
		line.Text = layout.Sentence(action(step, clauses[0]))
		explanations := clauses[1:]
		if strings.HasPrefix(clauses[0], "before you ") && len(explanations) > 0 { // the side effects are those of the change that follows
			line.Text, explanations = line.Text+" "+layout.Sentence(explanations[0]), explanations[1:]
		}
		for _, group := range [][]string{conditions(step), sideEffects(step), explanations, undo(step)} {
			if text := strings.Join(sentences(group), " "); text != "" {
				line.Details = append(line.Details, text)
			}
		}
	} else if step.Command != "" {
		line.Details = sentences([]string{phrase.Prefixed("Run it as root on ", step.Machines())})
	}
	switch {
	case step.Risk == checks.Dangerous:
		line.Details = append(line.Details, "DANGER: this can lose data or cause an outage.")
	case hasUnstatedSideEffect(step):
		line.Details = append(line.Details, "Review the command first, because it changes a running system.")
	}
	if line.Command != "" && len(line.Details) == 0 {
		line.Text = strings.TrimSuffix(line.Text, ".") + ":"
	}
	return line
}

// hasUnstatedSideEffect reports whether a command can disturb the cluster, and neither its step nor a preview says how.
func hasUnstatedSideEffect(step report.Remedy) bool {
	isFix := step.Role == checks.Repair && strings.HasPrefix(strings.TrimPrefix(step.Command, "kubectl "), "ktriage fix ")
	asksFirst := step.Undo == effect.Journal || step.Recipe != "" || isFix
	if step.Command == "" || step.Risk != checks.Disruptive || asksFirst || step.Restarts != "" || step.GivesUp != "" {
		return false
	}
	return step.Parts == nil || (step.Decision && step.Parts.SideEffect == "" && !step.Parts.Confined)
}

// action adds how a step relates to the one before it, and its place.
func action(step report.Remedy, text string) string {
	switch {
	case step.Alternative:
		text = "or " + text
	case step.Then:
		text = "then " + text
	}
	switch where := step.Parts.Where; {
	case where == "":
	case step.Command != "" && step.Place != "":
		text += " (as root on " + where + ")"
	default:
		text += " (on " + where + ")"
	}
	return text
}

func conditions(step report.Remedy) []string {
	return []string{
		phrase.Prefixed("Do this only if ", step.Parts.If), phrase.Prefixed("Skip this if ", step.Parts.Unless),
		phrase.Prefixed("In the command, fill in ", phrase.And(step.Placeholders)),
	}
}

func sideEffects(step report.Remedy) []string {
	var effects []string
	if step.Restarts != "" && !step.Parts.NamesRestart {
		effects = append(effects, "restarts "+step.Restarts)
	}
	if step.Parts.SideEffect != "" {
		effects = append(effects, step.Parts.SideEffect)
	}
	return []string{phrase.Prefixed("This ", phrase.And(effects)), phrase.Prefixed("You lose ", step.GivesUp), step.Parts.Source}
}

func undo(step report.Remedy) []string {
	if step.Undo == effect.Needless || step.Undo == effect.Journal {
		return nil
	}
	return []string{phrase.Prefixed("To undo this step, ", string(step.Undo))}
}
