package loadview

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

func TestFirstLineSaysWhetherAClientIsAProblem(t *testing.T) {
	writers := []Row{{User: "system:serviceaccount:monitoring:prometheus", Manager: "operator", Verb: "write", Resource: "leases.coordination.k8s.io", Requests: 2}}
	forbidden := []load.Gap{{What: "writers of pods", Gap: collectors.Gapf(collectors.Forbidden, "cannot watch pods")}}
	for want, doc := range map[string]Load{
		"OK  No client is a problem": {Writers: writers},
		"UNKNOWN  No client was found to be a problem, but some data is missing": {Writers: writers, Gaps: forbidden},
		"UNKNOWN  The load on the API server could not be measured":              {Gaps: forbidden},
		"UNKNOWN  The logs show slow, large lists, but not the total load":       {Logged: []Logged{{}}},
		"CRITICAL  The worst": {Findings: []Finding{{Status: checks.Warning}, {Status: checks.Critical, Summary: "the worst"}}, Gaps: forbidden},
	} {
		var s layout.Screen
		doc.Text(&s)
		if got := s.Lines()[0]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		for _, line := range s.Lines() {
			if len(line) > layout.DefaultWidth {
				t.Errorf("too wide: %s", line)
			}
		}
	}
}
