package planview

import (
	"bytes"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate"
)

func TestTheListHasTheStepsOfTheReport(t *testing.T) {
	const edit = "ktriage fix manifest kube-scheduler --remove-flag port"
	rep := &report.Report{Status: checks.Critical, Problems: []report.Problem{
		{
			Check: "static-pod-exit-reason", Symptoms: []report.Symptom{{Check: "lease-expired"}},
			Chosen: []report.Remedy{{Title: "remove --port", Command: edit, On: "cp-1", Risk: checks.Disruptive}},
		},
		{Check: "webhook-backend-missing", Chosen: []report.Remedy{}, NoRepair: "none of the known ones is safe in this state"},
	}}
	var out bytes.Buffer
	WriteRecipes(&out, rep)
	for _, want := range []string{"Remove --port.", "Run it as root on cp-1.", "because it changes a running system", "  " + edit + "\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("it does not say %q:\n%s", want, &out)
		}
	}
	unwrapped := strings.Join(strings.Fields(out.String()), " ")
	if want := rep.Problems[1].NoRepair; !strings.Contains(unwrapped, want) {
		t.Errorf("it does not say %q:\n%s", want, &out)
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
	if out := Text(new(layout.Screen), command.Connection{}, p, true); strings.ContainsAny(out, "\x1b\r\u202e") || strings.Contains(out, "\n9.") {
		t.Errorf("got %q", out)
	}
}

func TestInternalsNeedVerbose(t *testing.T) {
	const undo = "kubectl replace -f /var/lib/ktriage/saved/validatingwebhookconfiguration-policy.json"
	p := &remediate.Plan{Recipe: "etcd-defrag", Notes: []string{"step 1 would be refused by cure-reads: slow"}, Steps: []remediate.Step{
		{Action: remediate.Action{Kind: remediate.Defragment}, Why: "half is free; the rule selects it: free > 0", Guards: []checks.ID{"cure-halt"}, Manual: "etcdctl defrag"},
		{Action: remediate.Action{Kind: remediate.Compact}, Undo: "none: revisions are gone"},
		{Action: remediate.Action{Kind: remediate.OpenHook}, Undo: undo},
	}}
	for _, verbose := range []bool{false, true} {
		got := Text(new(layout.Screen), command.Connection{}, p, verbose)
		for text, want := range map[string]bool{
			"PLAN  Defragment etcd, one member at a time (3 steps)\n": true, "Half is free": true, "None: revisions are gone": true, undo + "\n": true,
			"free > 0": verbose, "halt": verbose, "cure-reads": verbose, "etcdctl defrag": verbose,
		} {
			if strings.Contains(got, text) != want {
				t.Errorf("verbose %v: want %q shown: %v\n%s", verbose, text, want, got)
			}
		}
	}
}
