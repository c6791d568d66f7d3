package run

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/report"
)

func TestOnlyAStallThatIsDueSoonIsAwaited(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for name, tt := range map[string]struct {
		kind       condition.Kind
		secondsAgo []time.Duration // of the beginning of each episode
		want       time.Duration
	}{
		"every 40s":        {condition.WALFsyncSlow, []time.Duration{100, 60, 20}, 40 * time.Second},
		"once":             {condition.WALFsyncSlow, []time.Duration{20}, 0},
		"every 10m":        {condition.WALFsyncSlow, []time.Duration{620, 20}, 0},
		"they have ended":  {condition.WALFsyncSlow, []time.Duration{130, 90}, 0},
		"it is not a disk": {condition.LeaseLost, []time.Duration{60, 20}, 0},
	} {
		problem := report.Problem{Condition: tt.kind}
		for _, ago := range tt.secondsAgo {
			from := now.Add(-ago * time.Second)
			problem.Periods = append(problem.Periods, report.Period{From: from, To: from.Add(13 * time.Second)})
		}
		if got := stallPeriod(&report.Report{StartedAt: now, Problems: []report.Problem{problem}}); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}
