package run

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/advise"
)

func TestAHealthyClusterIsNotTraced(t *testing.T) {
	for _, name := range []string{"fresh", "mid-rollout"} {
		s := newStage(t, name).spec()
		r := s.primary(t.Context())
		s.Source = sourceFunc(func(_ context.Context, q collectors.Request) (*collectors.Reply, error) {
			t.Errorf("%s: requested %s", name, q.URL)
			return nil, context.Canceled
		})
		s.origins(t.Context(), s.judge().Diagnose(r))
	}
}

func TestDoctorHasTheStepsOfPending(t *testing.T) {
	for name, want := range map[string]string{
		"limitrange-default":  "fix object limitrange/defaults -n shop --set spec.limits[0].defaultRequest.cpu=100m\nfix restart-workload deployment/checkout",
		"policy-mutates-pods": "kubectl edit mutatingadmissionpolicy arm-pool && kubectl -n shop rollout restart deployment/checkout",
		"pending-cordoned":    "fix nodes worker-1 worker-2 worker-3 worker-4 worker-5", // a capture without the running pods
	} {
		stage := newStage(t, name)
		s := stage.spec()
		s.Replay = &stage.Meta
		result := Evaluate(t.Context(), s)
		root := result.Diagnosis.Problems[0].Root
		if strings.Contains(root.Summary, "control-plane") {
			t.Errorf("%s: %s", name, root.Summary)
		}
		commandOf := func(r checks.Remedy) string {
			if r.Action != nil {
				return strings.Join(r.Action.Args(), " ")
			}
			return r.Command
		}
		rs, repairs := remediesOf(result, root), strings.Split(want, "\n")
		isWanted := func(r checks.Remedy, prefix string) bool { return strings.HasPrefix(commandOf(r), prefix) }
		last := len(repairs)
		if len(rs) != last+1 || !slices.EqualFunc(rs[:last], repairs, isWanted) || rs[last].Role != checks.Verify {
			t.Errorf("%s: got %+v, want %q and its verification", name, rs, want)
		}
	}
}

func TestRejectedPodsGetTheRepairOfPending(t *testing.T) {
	stage := newStage(t, "quota-blocks-pods")
	s := stage.spec()
	s.Replay = &stage.Meta
	var got []string
	result := Evaluate(t.Context(), s)
	for _, f := range result.Diagnosis.Problems[0].Findings() {
		for _, r := range remediesOf(result, f) {
			if r.Action != nil && r.Cost.GivesUp != "" {
				got = append(got, strings.Join(r.Action.Args(), " "))
			}
		}
	}
	if want := "fix object resourcequota/small -n shop --set spec.hard.pods="; len(got) != 1 || !strings.HasPrefix(got[0], want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// remediesOf returns what the planner offers for a finding of a result.
func remediesOf(r Result, f checks.Finding) []checks.Remedy {
	return advise.Run{Snapshot: r.Snapshot, Checks: r.Checks}.RemediesFor(f)
}
