package exercise

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/internal/model/canary"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestATimeoutAloneIsNoRegression(t *testing.T) {
	waited := canary.Step{Stage: canary.Created, Outcome: canary.Failed, Seconds: stagePatience.Seconds()}
	rejected := canary.Step{Stage: canary.Created, Outcome: canary.Failed, Seconds: 1}
	for _, tt := range []struct {
		name       string
		step       canary.Step
		timeout    time.Duration
		regression bool
	}{
		{"no controller has acted yet", waited, quickly / 2, false},
		{"none acted within a short timeout", waited, slowly / 2, true},
		{"none acted in its whole time", waited, 2 * slowly, true},
		{"a request was seen to fail", rejected, slowly / 2, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), tt.timeout)
			defer cancel()
			s := Session{Poll: time.Second, before: map[Name]error{setup.TryReconcile: nil}}
			run := func(s *Session, _ context.Context, _ Target) error {
				return s.canaryResult(canary.Result{Steps: []canary.Step{tt.step}}, []canary.Stage{canary.Deployed, canary.Created})
			}
			results, regression := s.settle(ctx, Target{}, []definition{{name: setup.TryReconcile, settles: slowly, run: run}})
			isUnverified := results[setup.TryReconcile] != nil && !failed(results[setup.TryReconcile])
			if (regression != nil) != tt.regression || isUnverified == tt.regression {
				t.Errorf("%s: got %v and the regression %v, want a regression: %t", tt.name, results, regression, tt.regression)
			}
		})
	}
}
