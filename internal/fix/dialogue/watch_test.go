package dialogue

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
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

func TestANewWarningAboutARateNeedsAWholeWindow(t *testing.T) {
	for window, isOver := range map[float64]bool{1: true, 10: false} {
		rate := report.Finding{Check: "preemptions", Status: checks.Warning}
		rate.ReadFrom.Data = []collectors.SourceName{collectors.SourceName(collectors.Scrape)}
		p := report.Problem{ID: "new", Check: rate.Check, Status: checks.Warning}
		l := Loop{
			latest:  &report.Report{WindowSeconds: window, Findings: []report.Finding{rate}, Problems: []report.Problem{p}},
			success: &success{before: new(report.Report)},
		}
		if got := l.isOver(p); got != isOver {
			t.Errorf("with a window of %v s: got %t", window, got)
		}
	}
}
