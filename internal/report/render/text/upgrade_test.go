package text

import (
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

func TestUpgradeStartsWithItsVerdict(t *testing.T) {
	for _, tc := range []struct {
		result report.Readiness
		totals report.Totals
		want   string
	}{
		{report.Go, report.Totals{Warning: 2}, "GO  Nothing blocks the upgrade from 1.34 to 1.35 (2 warnings)"},
		{report.NoGo, report.Totals{Critical: 1}, "NO-GO  1 problem blocks the upgrade from 1.34 to 1.35"},
		{report.Undecided, report.Totals{}, "UNKNOWN  Data is missing to approve the upgrade from 1.34 to 1.35"},
	} {
		var s layout.Screen
		showUpgrade(&s, &report.Report{Totals: tc.totals, Upgrade: &report.Upgrade{From: "1.34", To: "1.35", Result: tc.result}})
		if got := s.Lines()[0]; got != tc.want {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}
