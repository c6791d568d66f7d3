package planview

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate"
)

// Brief words a plan as one step of a repair, in lines that are not wrapped. Each action has its effect, and what it loses.
// An action that several members get is listed once.
func Brief(conn command.Connection, p *remediate.Plan) (actions, notes string) {
	p = connected(conn, p)
	list := &layout.Screen{Width: math.MaxInt}
	for _, group := range groups(p.Steps) {
		pasteable(list, "- ", strings.Join(clausesOf(group), "; "), p.State)
	}
	remarks := &layout.Screen{Width: math.MaxInt}
	for _, note := range p.Notes {
		pasteable(remarks, "", plainText(note), p.State)
	}
	return list.String(), remarks.String()
}

// groups joins the steps that repeat an action, at the place of the first one.
func groups(steps []remediate.Step) (all [][]remediate.Step) {
	for _, step := range steps {
		i := slices.IndexFunc(all, func(group []remediate.Step) bool { return repeats(group[0].Action, step.Action) })
		if i < 0 {
			all = append(all, []remediate.Step{step})
		} else {
			all[i] = append(all[i], step)
		}
	}
	return all
}

func repeats(first, next remediate.Action) bool {
	switch first.Kind {
	case remediate.Defragment, remediate.Disarm:
		return next.Kind == first.Kind
	case remediate.PruneEvents: // in batches
		return next.Kind == first.Kind && next.Target == first.Target
	}
	return false
}

// clausesOf says what a group of steps does. A kind that has no case here is told in full.
func clausesOf(group []remediate.Step) []string {
	step := group[0]
	clauses := []string{step.Describe(), plainText(step.Why), step.Effect, undoClause(step)}
	switch step.Action.Kind {
	case remediate.Snapshot: // the result names its file
		clauses = []string{"save a snapshot from " + step.Action.Target.Name}
		if step.Action.Args[remediate.ArgNodeFile] != "" {
			clauses[0] += " on its node"
		}
	case remediate.DeleteSnapshot:
		clauses = []string{step.Describe()}
	case remediate.Defragment:
		clauses = defragmentations(group)
	case remediate.Disarm:
		clauses = []string{"disarm " + step.Action.Args[remediate.ArgAlarm] + " of " + targetNames(group)}
	case remediate.VerifyWrite, remediate.AddLearner, remediate.DisarmCorrupt:
		clauses = []string{step.Describe()}
	case remediate.MoveLeader, remediate.StartMember, remediate.HandOver:
		clauses = []string{step.Describe(), step.Effect}
	case remediate.StopMember:
		clauses = []string{step.Describe(), step.Why, step.Effect}
	case remediate.Compact, remediate.MoveData, remediate.PromoteLearner:
		clauses = []string{step.Describe(), step.Effect, undoClause(step)}
	case remediate.RemoveMember:
		clauses = []string{step.Describe(), step.Why, undoClause(step)}
	case remediate.PruneEvents:
		if len(group) > 1 {
			clauses[0] += fmt.Sprintf(", in each of %d batches", len(group))
		}
	}
	return slices.DeleteFunc(clauses, func(clause string) bool { return clause == "" })
}

// undoClause makes a step's undo readable without its label.
func undoClause(step remediate.Step) string {
	if reason, isFinal := strings.CutPrefix(step.Undo, "none: "); isFinal {
		return "this cannot be undone: " + reason
	}
	if m := endsWithCommand().FindStringSubmatch(step.Undo); m != nil && m[1] == "" {
		return "to undo this: " + step.Undo
	}
	return step.Undo
}

// defragmentations names the longest pause, and each further effect once.
func defragmentations(group []remediate.Step) []string {
	if len(group) == 1 {
		return []string{group[0].Describe(), group[0].Effect}
	}
	longest := time.Second
	var effects []string
	for _, step := range group {
		longest = max(longest, time.Duration(step.Stall))
		for _, clause := range part.Split(step.Effect, "; ")[1:] { // the first is the pause
			if !slices.Contains(effects, clause) {
				effects = append(effects, clause)
			}
		}
	}
	pause := "each blocks for up to about " + checks.Span(longest.Round(time.Second))
	return append([]string{"defragment " + targetNames(group) + ", one at a time and as followers", pause}, effects...)
}

func targetNames(group []remediate.Step) string {
	var names []string
	for _, step := range group {
		names = append(names, step.Action.Target.Name)
	}
	return phrase.And(names)
}
