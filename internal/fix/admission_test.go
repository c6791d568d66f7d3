package fix

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/remediate/gate"
)

// A counting operator counts the questions that it answers.
type counting struct {
	answering
	questions *int
}

func (c counting) Decide(ctx context.Context, question string) bool {
	*c.questions++
	return c.answering.Decide(ctx, question)
}

func TestOnlyAPersonGoesOnWithoutTheHaltSwitch(t *testing.T) {
	for _, tt := range []struct {
		name                string
		status              int
		yes, agrees, isUndo bool
		isRefused           bool
		questions           int
	}{
		{name: "--yes", status: http.StatusForbidden, yes: true, agrees: true, isRefused: true},
		{name: "the operator declines", status: http.StatusForbidden, isRefused: true, questions: 2},
		{name: "the operator agrees", status: http.StatusForbidden, agrees: true, questions: 1},
		{name: "an undo under --yes", status: http.StatusForbidden, yes: true, isUndo: true},
		{name: "an outage under --yes", status: http.StatusServiceUnavailable, yes: true},
		{name: "an outage in an unattended plan", status: http.StatusServiceUnavailable},
	} {
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(tt.status) }))
		t.Cleanup(web.Close)
		questions := 0
		x := &Fixer{Env: new(run.Env), Options: Options{Yes: tt.yes}, Gate: new(gate.Gate)}
		x.step = sequence.Call{Operator: counting{answering(tt.agrees), &questions}}
		x.api = x.Gate.API(&rest.Config{Host: web.URL})
		a := admission{Fixer: x, isUndo: tt.isUndo}
		for _, err := range []error{a.CheckHalt(t.Context()), a.Lock(t.Context())} {
			if (err != nil) != tt.isRefused || errors.As(err, new(*gate.Forbidden)) != tt.isRefused {
				t.Errorf("%s: got %v, want a refusal: %t", tt.name, err, tt.isRefused)
			}
		}
		if questions != tt.questions {
			t.Errorf("%s: it asked %d questions, want %d", tt.name, questions, tt.questions)
		}
	}
}

// Otherwise the plan would pause an owner, and then stop at the step that needs a decision.
func TestAnUnattendedPlanIsRefusedInItsPreview(t *testing.T) {
	for _, yes := range []bool{false, true} {
		plan := &Fixer{Env: new(run.Env), Options: Options{Yes: yes}}
		step, err := plan.forStep(sequence.Call{DryRun: true})
		if err != nil {
			t.Fatal(err)
		}
		for _, err := range []error{step.acceptRisk(t.Context(), "the image is older"), step.acceptExcess(t.Context(), "two fields differ")} {
			if (err != nil) != yes {
				t.Errorf("with --yes=%t, the preview gives %v", yes, err)
			}
		}
	}
}
