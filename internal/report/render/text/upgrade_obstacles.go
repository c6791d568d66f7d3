package text

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// listsSettings is the check whose causes end with a colon and a list of settings.
const listsSettings = "upgrade-manual-edits"

// mostSettings is how many settings a warning lists without -v.
const mostSettings = 3

// groupObstacles puts the blockers or warnings together that one check finds and one command mends.
func groupObstacles(problems []report.Problem) (groups [][]report.Problem) {
	for _, p := range problems {
		if i := slices.IndexFunc(groups, func(g []report.Problem) bool { return sharesStep(g[0], p) }); i >= 0 {
			groups[i] = append(groups[i], p)
		} else {
			groups = append(groups, []report.Problem{p})
		}
	}
	return groups
}

func sharesStep(a, b report.Problem) bool {
	x, y := a.Steps(), b.Steps()
	return a.Check == b.Check && a.Status == b.Status && len(x) == 1 && len(y) == 1 && x[0].Parts != nil && y[0].Parts != nil &&
		x[0].Command == y[0].Command && x[0].Risk == y[0].Risk && x[0].Parts.If == y[0].Parts.If && x[0].Parts.Unless == y[0].Parts.Unless
}

// showObstacles adds the problems of a group, and then their steps. What they have in common is said once.
func showObstacles(s *layout.Screen, group []report.Problem, verbose bool) {
	label, status := "WARNING", group[0].Status
	if status == checks.Critical {
		label = "BLOCKER"
	}
	for i, e := range listEntries(group) {
		if i == 0 {
			part.Entry(s, part.Tone(status), label, e.sentences[0])
		} else {
			s.Hang(s.Paint(part.Tone(status), label)+strings.Repeat(" ", layout.Margin-len(label)), layout.Plain, e.sentences[0])
		}
		s.Row("", e.sentences[1:]...)
		settings := e.settings
		if more := len(settings) - mostSettings; more > 1 && !verbose && status != checks.Critical {
			settings = append(settings[:mostSettings], fmt.Sprintf("%d more, which -v lists", more))
		}
		for _, setting := range settings {
			s.Hang(s.Label("")+"- ", layout.Plain, setting)
		}
	}
	if len(group) == 1 {
		part.Repair(s, group[0])
	} else {
		showSharedStep(s, group, label)
	}
}

func showSharedStep(s *layout.Screen, group []report.Problem, label string) {
	s.Row("Fix", "For the "+strings.ToLower(label)+"s in this group:")
	var said []string
	for _, p := range group {
		if action := p.Steps()[0].Parts.Action; !slices.Contains(said, action) {
			s.Hang(s.Label("")+"- ", layout.Plain, strings.Join(clauseSentences(action), " "))
			said = append(said, action)
		}
	}
	shared := group[0].Steps()[0]
	parts := *shared.Parts
	parts.Action, shared.Parts = "", &parts
	line := answer.OfStep(shared)
	part.Row(s, "", answer.Line{Details: line.Details, Command: line.Command})
}

// describeObstacle returns at least one sentence, and the settings that the last one introduces.
func describeObstacle(p report.Problem) (sentences, settings []string) {
	cause := cmp.Or(p.Description.Cause, p.Summary)
	if lead, list, ok := strings.Cut(cause, ": "); ok && p.Check == listsSettings {
		return []string{layout.Capitalize(lead) + ":"}, part.Split(list, ", ")
	}
	sentences = append(clauseSentences(cause), layout.Sentence(p.Description.Effect))
	for _, note := range p.Description.Notes {
		sentences = append(sentences, layout.Sentence(note.Text))
	}
	return sentences, nil
}

func clauseSentences(text string) (sentences []string) {
	for _, clause := range part.Split(text, "; ") {
		sentences = append(sentences, layout.Sentence(clause))
	}
	return sentences
}
