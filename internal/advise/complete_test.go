package advise

import (
	"slices"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestAPlanEndsABackOffOnlyWithTheAccessOfItsDiagnosis(t *testing.T) {
	node := "-- get " + host.NodeURL + " --\n" + `{"name": "cp-1", "manifests": [{"role": "kube-controller-manager"}]}` + "\n"
	source := capture.NewScript(time.Now(), 0, txtar.Parse([]byte(node)))
	onNode := Run{Snapshot: collectors.Collect(t.Context(), source, time.Now(), 0, collectors.Options{}, host.Nodes).Snapshot}
	inPod := onNode
	inPod.Connection.Own = []command.Flag{{Name: "host-root", Value: "/host"}}
	for name, c := range map[string]struct {
		run    Run
		effect condition.Kind
		want   []string
	}{
		"on the node":        {onNode, condition.LeaseLost, []string{"ktriage fix restart --exited"}},
		"nothing has exited": {onNode, condition.PodsRejected, nil},
		"only a kubeconfig":  {emptyRun(t), condition.LeaseLost, nil},
		"in a pod":           {inPod, condition.LeaseLost, nil},
	} {
		webhook := checks.Finding{Status: checks.Critical, Target: collectors.Target{Component: collectors.Webhooks, Name: "policy"}}
		effect := checks.Finding{Status: checks.Warning, Observation: condition.Observation{Kind: c.effect}}
		effect.Subject.Program = condition.Controllers
		p := newCase(c.run, diagnose.Problem{Root: webhook, Symptoms: []diagnose.Symptom{{Finding: effect}}})
		repair := advice.Step{Role: checks.Repair, Action: new(edit.Object), Line: command.Line{Text: "ktriage fix object"}}
		var got []string
		for _, step := range p.complete(alone(repair))[0].Steps[1:] {
			if _, isRetry := step.Action.(*edit.Retry); !isRetry {
				got = append(got, step.Line.Text)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
