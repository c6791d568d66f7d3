package situation

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestTheFormsOfARepairAgree(t *testing.T) {
	manual := advice.Step{What: "by hand", Role: checks.Repair, Line: command.Line{Effect: effect.RebuildMember}}
	recipe := manual
	recipe.Line.Calls = []command.Call{{"fix", "etcd-member-replace"}}
	then, other := advice.Step{What: "then", Role: checks.Repair, Then: true}, advice.Step{What: "other", Role: checks.Repair}
	if got := withoutManualForms(advice.Group([]advice.Step{manual, then, other}), []withheldStep{{step: recipe}}); len(got) != 1 || got[0].First().What != "other" {
		t.Errorf("beside a withheld recipe: got %+v, want only the other repair", got)
	}

	veto, _ := recovery.ReviewAdvice(recovery.Advice{Effect: effect.RebuildMember}, recovery.RunEvidence{ListsItself: true})
	withheld := []withheldStep{{manual, veto}}
	if got := vetoesToReport(advice.Flatten(withoutManualForms(advice.Group([]advice.Step{recipe}), withheld)), withheld); len(got) > 0 {
		t.Errorf("beside the recipe: got %+v, want no veto", got)
	}
	if got := vetoesToReport(nil, withheld); len(got) != 1 || got[0].What != "rebuilding a member by hand" {
		t.Errorf("without the recipe: got %+v, want the veto against the manual form", got)
	}
}

func TestARestoreWithoutACommandGivesWayToTheRunbook(t *testing.T) {
	var runbook, bare advice.Step
	runbook.Line.Effect, runbook.Line.Text = effect.Restore, "ktriage etcd restore-runbook"
	bare.Line.Effect = effect.Restore
	if got := withoutBareRestore(advice.Group([]advice.Step{runbook, bare})); len(got) != 1 || got[0].First().Line.Text == "" {
		t.Errorf("got %+v, want only the runbook", got)
	}
	if got := withoutBareRestore(advice.Group([]advice.Step{bare})); len(got) != 1 {
		t.Errorf("got %+v, want the only step", got)
	}
}
