package planview

import (
	"bytes"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/remediate"
)

func TestTheListHasTheStepsOfTheReport(t *testing.T) {
	const edit = "ktriage fix manifest kube-scheduler --remove-flag port"
	rep := &report.Report{Status: checks.Critical, Problems: []report.Problem{
		{
			Check: "static-pod-exit-reason", Symptoms: []report.Symptom{{Check: "lease-expired"}},
			Chosen: []report.Remedy{{Title: "remove --port", Command: edit, On: "cp-1", Risk: checks.Disruptive}},
		},
		{Check: "webhook-backend-missing", Chosen: []report.Remedy{}, NoRepair: "the known repairs are withheld"},
	}}
	var out bytes.Buffer
	WriteRecipes(&out, rep)
	for _, want := range []string{"remove --port (disruptive)", "[cp-1] $ " + edit + "\n", "the known repairs are withheld"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("it does not say %q:\n%s", want, &out)
		}
	}
	if strings.Count(out.String(), "ktriage fix") != 1 {
		t.Errorf("it suggests a command that the report does not:\n%s", &out)
	}
}

// TestPlansCannotMoveTheCursor holds that a plan that somebody else made shows as
// it is, line by line.
func TestPlansCannotMoveTheCursor(t *testing.T) {
	const evil = "x\x1b[2J\r\n9. harmless\u202e"
	p := &remediate.Plan{
		Recipe: evil, Notes: []string{evil}, State: remediate.State{ClusterID: evil, Leader: evil, Members: []remediate.MemberState{{Name: evil}}},
		Steps: []remediate.Step{{Action: remediate.Action{Kind: remediate.Kind(evil)}, Why: evil, Effect: evil, Manual: evil, Undo: evil}},
	}
	var plan bytes.Buffer
	Write(&plan, command.Connection{}, p)
	if out := plan.String(); strings.ContainsAny(out, "\x1b\r\u202e") || strings.Contains(out, "\n9.") {
		t.Errorf("got %q", out)
	}
}
