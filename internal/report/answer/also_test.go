package answer

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
)

func TestAFurtherProblemHasItsCauseAndTheWayToItsSteps(t *testing.T) {
	const (
		cause    = `pods of shop/cart cannot be created because quota "compute" has too little left (500m of CPU, and 2 needed for each pod)`
		sentence = `Pods of shop/cart cannot be created because quota "compute" has too little left (500m of CPU, and 2 needed for each pod).`
		command  = "ktriage fix --problem 1c0ffee5-4f2a9c --context prod"
	)
	steps := []report.Remedy{{Title: "raise the quota", Role: checks.Repair}}
	for name, tt := range map[string]struct {
		problem       report.Problem
		text, command string
	}{
		"a plan":   {report.Problem{Chosen: steps, FixCommand: command}, sentence + " This command shows its plan, and asks before it applies it:", command},
		"steps":    {report.Problem{Chosen: steps}, sentence + " Add --full for its steps.", ""},
		"no cause": {report.Problem{Confidence: diagnose.SymptomOnly}, sentence + " Its cause was not found.", ""},
		"no steps": {report.Problem{}, sentence, ""},
	} {
		tt.problem.Status, tt.problem.Summary = checks.Warning, cause
		r := &report.Report{Problems: []report.Problem{{Status: checks.Critical, Summary: "etcd is full"}, tt.problem}}
		if got := Of(r, Brief).Rows[Also]; len(got) != 1 || got[0].Text != tt.text || got[0].Command != tt.command {
			t.Errorf("%s: got %+v, want %q and %q", name, got, tt.text, tt.command)
		}
	}
}
