package text

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

// TestWhatIsNotToBeHadIsNoSymptom: a dead disk has few symptoms, and many verdicts
// that nobody can give while it lasts.
func TestWhatIsNotToBeHadIsNoSymptom(t *testing.T) {
	of := func(kind report.ChangeKind, before, after checks.Status) report.Change {
		return report.Change{Kind: kind, Check: "x", Target: reporttest.Target("etcd/cp-1"), Of: 1, Before: &report.Verdict{Status: before}, After: &report.Verdict{Status: after}}
	}
	root := of(report.NewTrouble, checks.OK, checks.Warning)
	root.Of = 0
	for _, tc := range []struct {
		name  string
		under []report.Change
		want  string
	}{
		{"symptoms and gaps", []report.Change{of(report.NewTrouble, checks.OK, checks.Critical), of(report.Unseen, checks.OK, checks.Unknown), of(report.Unseen, checks.OK, checks.Unknown)},
			"It has 1 new or worse symptom, which -v lists. The worst is CRITICAL."},
		{"gaps alone", []report.Change{of(report.Unseen, checks.OK, checks.Unknown)}, "OK to WARNING.\n  More    ktriage explain x\n\nChecks    1 check had data in the first run"},
		{"an unknown is no worse a symptom", []report.Change{of(report.NewTrouble, checks.Unknown, checks.Warning)}, "It has 1 new or worse symptom, which -v lists.\n"},
		{"what is seen again", []report.Change{of(report.Seen, checks.Unknown, checks.OK)}, "1 check got data in the second run"},
	} {
		got := Changes(&report.Changes{Changes: append([]report.Change{root}, tc.under...)}, Options{Width: 200})
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: got\n%s\nwant %s", tc.name, got, tc.want)
		}
	}
}
