package text

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/parse/phrase"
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
		if isMinor := x.Of > 0 || x.Kind == report.Seen || (x.Kind == report.Unseen && x.Problem == ""); isMinor && !verbose {
			hasHidden = true
			continue
		}
		showChange(s, x, byProblem[i+1])
	}
	showChangedSettings(s, c.Settings)
	s.Gap()
	if c.Same > 0 {
		s.Row("Same", phrase.Counted(c.Same, "problem or symptom is", "problems or symptoms are")+" as bad as before.")
	}
	s.Row("Checks", coverageChanges(c.Changes)...)
	if hasHidden {
		s.Row("More", "-v lists every change.")
	}
}

func describeSide(side report.Side) string {
	cluster := "The cluster"
	if side.Cluster != "" {
		cluster = "Cluster " + side.Cluster
	}
	return fmt.Sprintf("%s had status %s at %s.", cluster, part.State(side.Status), healthy.Stamp(side.StartedAt))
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
			clauses = append(clauses, phrase.Counted(counts[kind], singular, plural)+string(kind))
			singular, plural = "is ", "are "
		}
	}
	conclusion = phrase.And(clauses)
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
	isBad := func(v *report.Verdict) bool { return v != nil && v.Status.Bad() }
	shown := cmp.Or(x.After, x.Before, &report.Verdict{})
	if isBad(x.Before) && !isBad(x.After) {
		shown = x.Before
	}
	look := cmp.Or(changeLooks[x.Kind], layout.Cell{Text: strings.ToUpper(string(x.Kind))})
	part.Entry(s, look.Tone, look.Text, layout.Capitalize(verdictHeadline(x, shown)))
	s.Row("", statusChange(x), layout.Sentence(x.Note), changedSymptoms(x, related))
	if x.Before != nil && x.After != nil && isBad(x.Before) && x.Before.Summary != x.After.Summary {
		if shown == x.After {
			s.Row("  Before", layout.Sentence(verdictHeadline(x, x.Before)))
		} else {
			s.Row("  Now", layout.Sentence(verdictHeadline(x, x.After)))
		}
	}
	s.Row("  More", "ktriage explain "+string(x.Check))
}

func verdictHeadline(x report.Change, v *report.Verdict) string {
	return cmp.Or(v.Headline, new(report.Report).TargetName(x.Target)+": "+v.Summary)
}

func statusChange(x report.Change) string {
	switch {
	case x.Before != nil && x.After != nil:
		return "Its status went from " + part.State(x.Before.Status) + " to " + part.State(x.After.Status) + "."
	case x.After != nil:
		return "Its status is " + part.State(x.After.Status) + "."
	case x.Before != nil:
		return "Its status was " + part.State(x.Before.Status) + "."
	}
	return ""
}

// changedSymptoms counts the symptoms that changed with a problem. A check that lacks data while the problem lasts is not one.
func changedSymptoms(problem report.Change, related []report.Change) string {
	status := cmp.Or(problem.After, problem.Before, &report.Verdict{}).Status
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
	case problem.Kind == report.Gone || problem.Kind == report.Better:
		return phrase.Counted(count, "of its symptoms is", "of its symptoms are") + " better or gone too."
	case worst != status:
		return fmt.Sprintf("It has %s, which -v lists. The worst is %s.", checks.Count(count, "new or worse symptom"), part.State(worst))
	}
	return "It has " + checks.Count(count, "new or worse symptom") + ", which -v lists."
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
		sentences = append(sentences, checks.Count(len(lost), "check")+" had data in the first run that the second run lacks.")
	}
	if len(failing) > 0 {
		sentences = append(sentences, fmt.Sprintf("%d of them failed before, and may still fail.", len(failing)))
	}
	if len(gained) > 0 {
		sentences = append(sentences, checks.Count(len(gained), "check")+" got data in the second run that the first run lacked.")
	}
	return sentences
}

// showChangedSettings lists changes under their time, which is given once. The measurements that rose come last.
func showChangedSettings(s *layout.Screen, changes []healthy.Change) {
	var last string
	for _, c := range changes {
		if followsFromFlag(c, changes) {
			continue
		}
		heading, summary := "Changed "+c.When(), c.Summary
		if c.Action == healthy.Shifted {
			process := report.ProcessName(collectors.Target{Component: collectors.Component(c.Kind), Name: c.Name})
			heading, summary = "Measurements that rose", fmt.Sprintf("%s: %s went from %s to %s", process, c.Setting, c.Old, c.New)
		}
		if heading != last {
			last = heading
			s.Gap()
			s.Text(layout.Strong, heading)
		}
		s.Hang("  - ", layout.Plain, summary)
	}
}

// followsFromFlag reports whether a property of a flag's file, such as its issuer, came or went only because the flag did.
func followsFromFlag(c healthy.Change, all []healthy.Change) bool {
	return (c.Old == "" || c.New == "") && slices.ContainsFunc(all, func(flag healthy.Change) bool {
		return strings.HasPrefix(flag.Setting, "--") && flag.Subject() == c.Subject() && strings.HasSuffix(c.Setting, " "+flag.Setting)
	})
}
