package report

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
)

func TestAnApplicationsWrongImageDoesNotPreventAHealthyRecord(t *testing.T) {
	for namespace, want := range map[string]bool{"catalog": true, "kube-system": false, "": false} {
		p := Problem{Status: checks.Warning, Condition: condition.ImageUnavailable, Impact: impact.Limited}
		p.Affected.Namespace = namespace
		r := Report{Problems: []Problem{p}, Functions: []function.Status{{Name: function.Read, State: function.Works}}}
		if got := r.Healthy(); got != want {
			t.Errorf("a wrong image in namespace %q: got %t, want %t", namespace, got, want)
		}
	}
}
