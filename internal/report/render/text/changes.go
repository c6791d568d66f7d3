package text

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Changes renders the differences between two reports.
func Changes(c *report.Changes, o Options) string {
	s := &layout.Screen{Width: o.Width, Color: o.Color}
	showChanges(s, c, o.Verbose)
	return s.String()
}

// changeLooks has the label of each kind of change.
var changeLooks = map[report.ChangeKind]layout.Cell{
	report.NewTrouble: {Text: "NEW", Tone: layout.Critical},
	report.Worse:      {Text: "WORSE", Tone: layout.Critical},
	report.Unseen:     {Text: "UNKNOWN", Tone: layout.Unknown},
	report.Better:     {Text: "BETTER", Tone: layout.Good},
	report.Gone:       {Text: "GONE", Tone: layout.Good},
	report.Seen:       {Text: "CHECKED", Tone: layout.Good},
}

// showChanges adds the conclusion, each problem that changed, and the changed settings.
func showChanges(s *layout.Screen, c *report.Changes, verbose bool) {
	byProblem := map[int][]report.Change{} // 0 has the problems themselves
	for _, x := range c.Changes {
		byProblem[x.Of] = append(byProblem[x.Of], x)
	}
	s.Headline(changesConclusion(c, byProblem[0]))
	s.Gap()
	s.Row("Before", describeSide(c.From))
	s.Row("After", describeSide(c.To))
	s.Row("Note", layout.Sentence(c.Differs))
	hasHidden := false
	for i, x := range c.Changes {
		// Checks gain and lose their data by the dozen, which is no problem by itself.
		if isMinor := x.Of > 0 || x.Kind == report.Seen || x.Kind == report.Unseen; isMinor && !verbose {
			hasHidden = true
			continue
		}
		showChange(s, x, byProblem[i+1])
	}
	showChangedSettings(s, c.Settings)
	s.Gap()
	if c.Same > 0 {
		s.Row("Same", part.Counted(c.Same, "problem or symptom is", "problems or symptoms are")+" as bad as before.")
	}
	s.Row("Checks", coverageChanges(c.Changes)...)
	if hasHidden {
		s.Row("More", "-v lists every change.")
	}
}

func describeSide(side report.Side) string {
	return fmt.Sprintf("The status of %s was %s at %s.", cmp.Or(side.Cluster, "the cluster"), side.Status, healthy.Stamp(side.StartedAt))
}

func changesConclusion(c *report.Changes, problems []report.Change) (tone layout.Tone, state, conclusion string) {
	counts := map[report.ChangeKind]int{}
	for _, x := range problems {
		counts[x.Kind]++
	}
	var clauses []string
	singular, plural := "problem is ", "problems are "
	for _, kind := range []report.ChangeKind{report.NewTrouble, report.Worse, report.Better, report.Gone} {
		if counts[kind] > 0 {
			clauses = append(clauses, part.Counted(counts[kind], singular, plural)+string(kind))
			singular, plural = "is ", "are "
		}
	}
	conclusion = part.And(clauses)
	isWorse, isBetter := counts[report.NewTrouble]+counts[report.Worse] > 0, counts[report.Better]+counts[report.Gone] > 0
	switch {
	case isWorse && isBetter:
		return part.Tone(c.Status), "CHANGED", conclusion
	case isWorse:
		return part.Tone(c.Status), "WORSE", conclusion
	case c.Status == checks.Unknown:
		return layout.Unknown, "UNKNOWN", cmp.Or(conclusion, "No new problem was found") + ", but some checks could not be repeated"
	case isBetter:
		return layout.Good, "BETTER", conclusion
	case len(c.Settings) > 0:
		return layout.Strong, "CHANGED", "No problem is new or gone, but settings, objects or rates differ"
	case len(c.Changes) > 0:
		return layout.Strong, "SAME", "No problem is new or gone"
	}
	return layout.Strong, "SAME", "Nothing has changed"
}

func showChange(s *layout.Screen, x report.Change, related []report.Change) {
	var statuses []string
	if x.Before != nil {
		statuses = append(statuses, "was "+x.Before.Status.String())
	}
	if x.After != nil {
		statuses = append(statuses, "now "+x.After.Status.String())
	}
	look := cmp.Or(changeLooks[x.Kind], layout.Cell{Text: strings.ToUpper(string(x.Kind))})
	part.Entry(s, look.Tone, look.Text, new(report.Report).TargetName(x.Target)+" ("+strings.Join(statuses, ", ")+")")
	if x.Before != nil && x.Before.Status.Bad() {
		s.Row("  Was", x.Before.Summary)
	}
	if x.After != nil {
		s.Row("  Now", x.After.Summary)
	}
	s.Row("", layout.Sentence(x.Note), changedSymptoms(related, cmp.Or(x.After, x.Before, &report.Verdict{}).Status))
	s.Row("  More", "ktriage explain "+string(x.Check))
}

// changedSymptoms counts the symptoms that changed with a problem. A check that lacks data while the problem lasts is not one.
func changedSymptoms(related []report.Change, status checks.Status) string {
	count, worst := 0, status
	for _, x := range related {
		if x.Kind == report.Seen || x.Kind == report.Unseen {
			continue
		}
		count++
		if x.After != nil && x.After.Status.Bad() && x.After.Status.Severity() > worst.Severity() {
			worst = x.After.Status
		}
	}
	switch {
	case count == 0:
		return ""
	case worst != status:
		return fmt.Sprintf("%s changed with it. The worst is now %s.", checks.Count(count, "symptom"), worst)
	}
	return checks.Count(count, "symptom") + " changed with it."
}

// coverageChanges counts the checks that lost or gained their data.
func coverageChanges(changes []report.Change) (sentences []string) {
	lost, failing, gained := map[checks.ID]bool{}, map[checks.ID]bool{}, map[checks.ID]bool{}
	for _, x := range changes {
		switch x.Kind {
		case report.Seen:
			gained[x.Check] = true
		case report.Unseen:
			lost[x.Check] = true
			if x.Before != nil && x.Before.Status.Bad() {
				failing[x.Check] = true
			}
		}
	}
	if len(lost) > 0 {
		sentences = append(sentences, checks.Count(len(lost), "check")+" could not be repeated in full.")
	}
	if len(failing) > 0 {
		sentences = append(sentences, fmt.Sprintf("%d of them failed before, and may still fail.", len(failing)))
	}
	if len(gained) > 0 {
		sentences = append(sentences, checks.Count(len(gained), "check")+" got data that the first run lacked.")
	}
	return sentences
}

// showChangedSettings lists changes under their time, which is given once.
func showChangedSettings(s *layout.Screen, changes []healthy.Change) {
	var when string
	for _, c := range changes {
		if c.When() != when {
			when = c.When()
			s.Gap()
			s.Text(layout.Strong, "Changed "+when)
		}
		summary := c.Summary
		if c.Action == healthy.Shifted {
			process := report.ProcessName(collectors.Target{Component: collectors.Component(c.Kind), Name: c.Name})
			summary = fmt.Sprintf("%s: %s is %s (it was %s)", process, c.Setting, c.New, c.Old)
		}
		s.Hang("  - ", layout.Plain, summary)
	}
}
