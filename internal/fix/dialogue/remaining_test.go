package dialogue

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

func TestOnlyAMildSymptomOfTheFixedProblemMayClear(t *testing.T) {
	before := &report.Report{Problems: []report.Problem{
		{ID: "fixed", Symptoms: []report.Symptom{{Check: "lease-late", Status: checks.Warning}}},
		{ID: "old", Check: "lease-late", Status: checks.Warning},
	}}
	look := new(report.Report)
	l := &Loop{latest: look, success: &success{proof: proof.Proof{ID: "fixed"}, before: before, look: look}}
	for name, tt := range map[string]struct {
		problem report.Problem
		want    bool
	}{
		"a symptom":          {report.Problem{ID: "new", Check: "lease-late", Status: checks.Warning}, true},
		"a critical symptom": {report.Problem{ID: "new", Check: "lease-late", Status: checks.Critical}, false},
		"an earlier problem": {before.Problems[1], false},
		"another check":      {report.Problem{ID: "new", Check: "quota-full", Status: checks.Warning}, false},
	} {
		screen := &layout.Screen{Width: 200}
		l.addLateSymptom(screen, tt.problem)
		if got := strings.Contains(screen.String(), "may clear"); got != tt.want {
			t.Errorf("%s: got %q, want the note: %t", name, screen, tt.want)
		}
	}
}
