package dialogue

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/ui/console"
)

func TestAWebhookGetsTimeToComeBackAfterAnOutageOfTheAPIServer(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		component   collectors.Component
		sinceRepair time.Duration
		needsRepair bool
	}{
		{collectors.Webhooks, time.Minute, false},
		{collectors.Webhooks, 2 * time.Minute, true},
		{collectors.Scheduler, time.Minute, true},
	} {
		w := watch{
			Loop:     &Loop{Console: &console.Console{Now: func() time.Time { return now }}},
			proof:    proof.Proof{Functions: []function.Function{function.Write}, KubeletsReconnect: true},
			repaired: now.Add(-c.sinceRepair),
		}
		p := report.Problem{Component: c.component, Confidence: diagnose.Confirmed, Plans: []report.Plan{{}}}
		if got := w.needsRepair(p); got != c.needsRepair {
			t.Errorf("%s after %s: got %t", c.component, c.sinceRepair, got)
		}
	}
}

func TestAQuietWindowBetweenTwoBatchesDoesNotEndTheGrowthOfEtcd(t *testing.T) {
	now := time.Now()
	w := watch{Loop: &Loop{Console: &console.Console{Now: func() time.Time { return now }}}, proof: proof.Proof{WatchesGrowth: true}}
	for i, look := range []struct{ seen, want proof.Verdict }{
		{proof.Improved, proof.Improved}, {proof.Fixed, proof.Improved}, {proof.Improved, proof.Improved},
		{proof.Fixed, proof.Improved}, {proof.Fixed, proof.Fixed},
	} {
		if got := w.rememberGrowth(proof.Result{Verdict: look.seen}).Verdict; got != look.want {
			t.Errorf("look %d: got %s, want %s", i+1, got, look.want)
		}
		now = now.Add(settleTime / 2)
	}
}

func TestAFailedTestPodCountsUntilOneStartsOnItsNode(t *testing.T) {
	failures := map[string]canary.Result{}
	for _, round := range []struct {
		outcome canary.Outcome
		open    int
	}{{canary.Skipped, 0}, {canary.Failed, 1}, {canary.Skipped, 1}, {canary.Done, 0}} {
		result := canary.Result{Steps: []canary.Step{{Stage: canary.Ready, Outcome: round.outcome}}}
		if got := openFailures(failures, []string{"cp-3"}, []canary.Result{result}, []canary.Stage{canary.Ready}); len(got) != round.open {
			t.Errorf("after a pod that is %s: got %d failures, want %d", round.outcome, len(got), round.open)
		}
	}
}

func TestAStopgapDoesNotWaitForItsCauseToEnd(t *testing.T) {
	now := time.Now()
	w := watch{Loop: &Loop{Console: &console.Console{Now: func() time.Time { return now }}}, proof: proof.Proof{IsStopgap: true}}
	if !w.cannotPass(proof.Result{Verdict: proof.Improved, Restored: "API writes are fast on cp-1"}) {
		t.Error("it waits although the work has recovered")
	}
	for kind, givesUp := range map[proof.Kind]bool{proof.OfLatency: true, proof.OfFunction: false} {
		failure := proof.Result{Verdict: proof.NotFixed, Tests: []proof.Test{{Kind: kind, State: proof.Fails}}}
		w.obstacle = obstacle{}
		if w.cannotPass(failure) {
			t.Error("it gives up at the first look")
		}
		if now = now.Add(settleTime); w.cannotPass(failure) != givesUp {
			t.Errorf("a test of kind %d keeps failing: got %t, want %t", kind, !givesUp, givesUp)
		}
	}
}
