package diagnose

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

func TestAFailingPodJoinsWhatSaysMoreAboutIt(t *testing.T) {
	about := func(kind c.Kind, object c.RefKind, name string) checks.Finding {
		v := &checks.Verdict{Check: checks.ID(kind), Status: checks.Warning, Target: collectors.Target{Component: collectors.Pods, Name: "shop/" + name}}
		v.Observes(kind).About(c.Ref{Kind: object, Namespace: "shop", Name: name}).On(c.Program(kind), "") // no row of the model joins them
		v.Observation.State, v.Observation.Logged = c.Present, kind == c.PodFailing
		return checks.Finding(*v)
	}
	for _, tt := range []struct {
		cause    checks.Finding
		pod      string
		problems int
	}{
		{about(c.WorkloadUnavailable, "Deployment", "web"), "web-577f9f877d-gjzvd", 1},
		{about(c.WorkloadUnavailable, "StatefulSet", "web"), "web-0", 1},
		{about(c.WorkloadUnavailable, "Deployment", "web"), "web-worker-gjzvd", 2},
		{about(c.OOMKilled, c.RefPod, "web-0"), "web-0", 1},
		{about(c.OOMKilled, c.RefPod, "web-0"), "web-1", 2},
	} {
		got := Diagnose([]checks.Finding{about(c.PodFailing, c.RefPod, tt.pod), tt.cause}).Problems
		if len(got) != tt.problems || (len(got) == 1 && got[0].Root.Check != tt.cause.Check) {
			t.Errorf("%s and pod %s: got %d problems, first %s; want %d", tt.cause.Subject, tt.pod, len(got), got[0].Root.Check, tt.problems)
		}
	}
}
