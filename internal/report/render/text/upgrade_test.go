package text

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	stepadvice "github.com/ktriage/ktriage/internal/analysis/advice"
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

func TestNodesWithTheSameSettingsShareAnEntry(t *testing.T) {
	edit := func(status checks.Status, program, node, settings string) report.Problem {
		return report.Problem{
			Check: listsSettings, Status: status, Target: collectors.Target{Name: program + "/" + node},
			Summary: "kubeadm resets " + program + " on " + node + ": " + settings,
			Chosen:  []report.Remedy{{Risk: checks.Safe, Parts: &stepadvice.Parts{Action: "patch it"}}},
		}
	}
	for _, tc := range []struct {
		name     string
		problems []report.Problem
		want     string
	}{
		{
			"blockers that differ only in the node's name are one entry, and none is left out",
			[]report.Problem{
				edit(checks.Critical, "etcd", "m2", "--a is /m2/a, --b is /m2/b, --c is /m2/c, --d is /m2/d"),
				edit(checks.Critical, "etcd", "m2", "--e is /m2/e"),
				edit(checks.Critical, "etcd", "m1", "--a is /m1/a, --b is /m1/b, --c is /m1/c, --d is /m1/d"),
				edit(checks.Critical, "etcd", "m1", "--e is /m1/e"),
			},
			`BLOCKER   kubeadm resets etcd on m1 and m2:
          - --a is /<node>/a
          - --b is /<node>/b
          - --c is /<node>/c
          - --d is /<node>/d
          - --e is /<node>/e
`,
		},
		{
			"a node with another value, and another component, keep their own entries",
			[]report.Problem{
				edit(checks.Warning, "kubelet", "w1", "--cert is w1.crt, --v is 2"),
				edit(checks.Warning, "kubelet", "w2", "--cert is w2.crt, --v is 4"),
				edit(checks.Warning, "etcd", "w4", "--cert is w4.crt, --v is 2"),
				edit(checks.Warning, "kubelet", "w3", "--cert is w3.crt, --v is 2"),
			},
			`WARNING   kubeadm resets kubelet on w1 and w3:
          - --cert is <node>.crt
          - --v is 2
WARNING   kubeadm resets kubelet on w2:
          - --cert is w2.crt
          - --v is 4
WARNING   kubeadm resets etcd on w4:
          - --cert is w4.crt
          - --v is 2
`,
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var s layout.Screen
			showObstacles(&s, tc.problems, false)
			got, _, _ := strings.Cut(s.String(), "Fix ")
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("entries (-want +got):\n%s", diff)
			}
			if !nodesShareEntry(&report.Report{Problems: tc.problems}) {
				t.Errorf("the report would not explain %s", anyNode)
			}
		})
	}
}
