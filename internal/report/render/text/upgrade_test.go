package text

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	stepadvice "github.com/ktriage/ktriage/internal/model/advice"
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
		showUpgrade(&s, &report.Report{Totals: tc.totals, Upgrade: &report.Upgrade{From: "1.34", To: "1.35", Result: tc.result}}, false)
		if got := s.Lines()[0]; got != tc.want {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}

func TestBlockersOfOneKindShareTheirStep(t *testing.T) {
	blocker := func(flag string) report.Problem {
		return report.Problem{
			Check: listsSettings, Status: checks.Critical, Summary: "kubeadm would reset etcd: --" + flag + " is set",
			Chosen: []report.Remedy{{Command: "edit", Risk: checks.Safe, Parts: &stepadvice.Parts{Action: "store " + flag, Unless: "you patch it"}}},
		}
	}
	var s layout.Screen
	for _, group := range groupObstacles([]report.Problem{blocker("a"), blocker("b")}) {
		showObstacles(&s, group, false)
	}
	const want = `BLOCKER   kubeadm would reset etcd:
          - --a is set
          - --b is set
Fix       For the blockers in this group:
          - Store a.
          - Store b.
          Skip this if you patch it.
            edit
`
	if got := s.String(); got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}
