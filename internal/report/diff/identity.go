package diff

import (
	"slices"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/incident"
)

// byIdentity corrects the changes of findings where a check and a target do not identify a problem. All Pending pods can
// have one target, and the target of a ReplicaSet changes with each rollout.
func byIdentity(c *report.Changes, from, to *report.Report) {
	for _, x := range incident.Follow(incident.OfProblems(from), to) {
		if x.ID == "" {
			continue
		}
		switch x.Change {
		case report.NewTrouble, report.Worse, report.Gone:
			addChange(c, x, from)
		case report.Unseen:
			keepOpen(c, x)
		case "":
			if x.State == report.IncidentOpen && x.Until.Equal(to.StartedAt) && x.Was.Identity.Overlaps(x.Problem.Identity) {
				dropRenaming(c, x.Was, x.Problem)
			}
		}
	}
}

func addChange(c *report.Changes, x incident.Followed, from *report.Report) {
	p := x.Problem
	isListed := func(y report.Change) bool {
		isTrouble := y.Kind == report.NewTrouble || y.Kind == report.Worse
		return hasCause(p, y) && (y.Kind == x.Change || (x.Change != report.Gone && isTrouble))
	}
	if i := slices.IndexFunc(c.Changes, isListed); i >= 0 {
		y := &c.Changes[i]
		y.Problem = x.ID
		if y.Kind == report.Worse && x.Change == report.NewTrouble {
			y.Kind, y.Before = report.NewTrouble, nil
		}
		return
	}
	y := report.Change{Kind: x.Change, Check: p.Check, Component: p.Component, Target: p.Target, Problem: x.ID}
	if len(x.Parts) < len(p.Parts) {
		y.Note = "this concerns " + report.Owners(x.Parts)
	}
	if x.Change != report.NewTrouble {
		y.Before = verdictOn(x.Was)
	}
	if x.Change != report.Gone {
		y.After = verdictOn(p)
	}
	if x.Change == report.Worse && y.Before.Status == y.After.Status {
		y.Note = "it has spread, and now concerns " + report.Owners(x.Parts)
		if p.NewlyFails(x.Was.Work, x.Was.Impact) {
			y.Note = "requests or pods fail now"
		}
	}
	isRoot := func(f report.Finding) bool {
		return f.Status == p.Status && f.Check == p.Check && f.Target.Is(p.Target)
	}
	if x.Change == report.NewTrouble && len(x.Parts) >= len(p.Parts) && slices.ContainsFunc(from.Findings, isRoot) {
		c.Same = max(0, c.Same-1) // that finding was another problem
	}
	c.Changes = append(c.Changes, y)
}

// keepOpen lists a problem as unseen, and none of its findings as gone. One healthy member of three says nothing about the others.
func keepOpen(c *report.Changes, x incident.Followed) {
	p := x.Was
	c.Changes = slices.DeleteFunc(c.Changes, func(y report.Change) bool {
		isSymptom := func(s report.Symptom) bool { return s.Check == y.Check && s.Target.Is(y.Target) }
		return y.Kind == report.Gone && y.Problem == "" && (hasCause(p, y) || slices.ContainsFunc(p.Symptoms, isSymptom))
	})
	if i := slices.IndexFunc(c.Changes, func(y report.Change) bool { return y.Kind == report.Unseen && hasCause(p, y) }); i >= 0 {
		c.Changes[i].Problem = x.ID
		return
	}
	c.Changes = append(c.Changes, report.Change{
		Kind: report.Unseen, Check: p.Check, Component: p.Component, Target: p.Target, Problem: x.ID,
		Before: verdictOn(p), Note: "it was failing, and may still be; " + x.Recheck.Why,
	})
}

// dropRenaming removes the pairs of changes which only say that a problem has another check or target now.
func dropRenaming(c *report.Changes, was, is report.Problem) {
	isOld := func(y report.Change) bool { return y.Kind == report.Gone && y.Problem == "" && hasCause(was, y) }
	isNew := func(y report.Change) bool { return y.Kind == report.NewTrouble && y.Problem == "" && hasCause(is, y) }
	for slices.ContainsFunc(c.Changes, isOld) && slices.ContainsFunc(c.Changes, isNew) {
		for _, is := range []func(report.Change) bool{isOld, isNew} {
			i := slices.IndexFunc(c.Changes, is)
			c.Changes = slices.Delete(c.Changes, i, i+1)
		}
		c.Same++
	}
}

func hasCause(p report.Problem, c report.Change) bool {
	return incident.IsCauseOf(p, c.Check, c.Target)
}

func verdictOn(p report.Problem) *report.Verdict {
	return &report.Verdict{Status: p.Status, Summary: p.Summary, Headline: p.Root().Headline()}
}
