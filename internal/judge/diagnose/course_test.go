package diagnose

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

func TestRestartsAreDormantOnceTheirCauseHasEndedAndTheProcessIsHealthy(t *testing.T) {
	for _, healthy := range []bool{false, true} {
		restarts := checks.Finding{Status: checks.Warning, Observation: c.Observation{Course: c.Course{Phase: c.PhaseRecurring}}}
		if healthy {
			restarts.Marks = []string{string(timeline.Resumed)}
		}
		p := Problem{Symptoms: []Symptom{{Finding: restarts}}}
		p.Root.Observation.Course.Phase = c.PhaseEnded
		if got := p.Course(); got.Phase != c.PhaseRecurring || got.Dormant != healthy {
			t.Errorf("healthy=%t: got %+v", healthy, got)
		}
	}
}

func TestAProblemIsDormantOnlyIfItIsOnEveryInstance(t *testing.T) {
	recurring := func(dormant bool) checks.Finding {
		return checks.Finding{Status: checks.Warning, Observation: c.Observation{Course: c.Course{Phase: c.PhaseRecurring, Dormant: dormant}}}
	}
	for _, dormant := range []bool{false, true} {
		p := Problem{Root: recurring(true), Siblings: []checks.Finding{recurring(dormant)}}
		if got := p.Course(); got.Phase != c.PhaseRecurring || got.Dormant != dormant {
			t.Errorf("the other instance is dormant: %t; got %+v", dormant, got)
		}
	}
}
