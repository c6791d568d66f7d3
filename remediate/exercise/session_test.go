package exercise

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/analysis/canary"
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

func TestAnAddOnGetsAMinuteToWatchAgain(t *testing.T) {
	notProgrammed := errors.New("the service proxy has not programmed the cluster IP")
	for _, tt := range []struct {
		name              string
		before            error
		timeout, recovers time.Duration
		regression, works bool
		waits             time.Duration
	}{
		{"it catches up", nil, 2 * slowly, 50 * time.Second, false, true, 50 * time.Second},
		{"it stays broken", nil, 2 * slowly, time.Hour, true, false, slowly},
		{"the timeout comes first", nil, 40 * time.Second, time.Hour, false, false, 40 * time.Second},
		{"it was broken before", notProgrammed, 2 * slowly, time.Hour, false, false, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), tt.timeout)
			defer cancel()
			began := time.Now()
			run := func(*Session, context.Context, Target) error {
				if time.Since(began) < tt.recovers {
					return notProgrammed
				}
				return nil
			}
			s := Session{Poll: time.Second, before: map[Name]error{setup.TryServices: tt.before}}
			results, regression := s.settle(ctx, Target{}, []definition{{name: setup.TryServices, settles: slowly, run: run}})
			works := regression == nil && results[setup.TryServices] == nil
			if (regression != nil) != tt.regression || works != tt.works || time.Since(began) != tt.waits {
				t.Errorf("%s: got %v and the regression %v after %s", tt.name, results, regression, time.Since(began))
			}
		})
	}
}

func TestAnEarlyRunEndsAtItsDeadlineAndSparesOnlyWhatHasPassed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, alarmChecks := time.Now(), 0
		target := Target{
			Kubeconfig: func(Identity) (*rest.Config, error) { return nil, errors.New("no kubeconfig") },
			EtcdAlarms: func(context.Context) error {
				if alarmChecks++; alarmChecks == 1 {
					return errors.New("still starting")
				}
				return nil
			},
			EtcdPeers: func(context.Context) error { return errors.New("no quorum") },
		}
		s := Session{Poll: time.Second, before: map[Name]error{setup.TryEtcdPeers: nil}}
		names := []Name{setup.TryEtcdAlarms, setup.TryEtcdPeers}
		passed := s.TryEarly(t.Context(), target, names, began, began.Add(10*time.Second))
		if !slices.Equal(passed, names[:1]) || time.Since(began) != 10*time.Second {
			t.Errorf("after %s, these have passed: %q", time.Since(began), passed)
		}
		verdict := s.Verify(t.Context(), target, Plan{Required: names}, began, passed)
		if verdict.Regression == nil || time.Since(began) != 10*time.Second+quickly || alarmChecks != 2 {
			t.Errorf("got %+v after %s and %d checks of the alarms", verdict, time.Since(began), alarmChecks)
		}
		// A kubelet can reject pods, or become NotReady, after an early pass.
		late := []Name{setup.TryNodeReady}
		if verdict := s.Verify(t.Context(), target, Plan{Required: late}, began, late); len(verdict.Unverified) == 0 {
			t.Errorf("a late effect was not looked for again: %+v", verdict)
		}
	})
}
