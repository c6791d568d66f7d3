package diagnose

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestARivalSaysWhyItLost(t *testing.T) {
	var (
		down      = finding("host-component-down", checks.Critical, "host/kube-apiserver", "role=kube-apiserver")
		oom       = finding("host-oom", checks.Critical, "host/kube-apiserver", "role=kube-apiserver")
		elsewhere = finding("host-port-taken", checks.Critical, "host/kube-apiserver", "role=kube-apiserver")
		here      = elsewhere
	)
	down.Target.Node, oom.Target.Node, here.Target.Node, elsewhere.Target.Node = "cp-2", "cp-2", "cp-2", "cp-3"
	for name, tt := range map[string]struct {
		other checks.Finding
		want  Misfit
	}{
		"on another node": {elsewhere, OtherPlace},
		"on the same":     {here, Outranked},
	} {
		d := Diagnose([]checks.Finding{down, oom, tt.other})
		i := slices.IndexFunc(d.Problems, func(p Problem) bool { return len(p.Symptoms) > 0 })
		if i < 0 || len(d.Problems) != 2 {
			t.Fatalf("%s: got\n%s", name, show(d))
		}
		rivals, loser := d.Problems[i].Rivals, d.Problems[1-i].Root
		if len(rivals) != 1 || rivals[0].Check != loser.Check || rivals[0].For.Check != down.Check || rivals[0].Lost != tt.want {
			t.Errorf("%s: got %+v, want %s to lose by %s", name, rivals, loser.Check, tt.want)
		}
	}
}

func TestALaterProblemSaysWhyItIs(t *testing.T) {
	d := Diagnose([]checks.Finding{
		finding("kcm-namespace-stuck", checks.Warning, "controllers/old"),
		finding("etcd-quorum-lost", checks.Critical, "etcd"),
	})
	if len(d.Problems) != 2 || d.Problems[0].Behind != "" || d.Problems[1].Behind != LessSevere {
		t.Errorf("got %+v", d.Problems)
	}
}

func TestALaterExitSupersedesAnEndedOne(t *testing.T) {
	now := time.Now()
	exit := func(node string, ago time.Duration, phase c.Phase) *observation {
		v := &checks.Verdict{Status: checks.Critical}
		v.Flag(c.Fatal)
		v.Observation.Logged, v.Observation.Course.Phase = true, phase
		v.Observation.During = c.Interval{From: now.Add(-ago), To: now.Add(-ago + time.Minute)}
		return &observation{Finding: (*checks.Finding)(v), Observation: v.Observation, scope: scope{programs: []c.Program{c.Kubelet}, node: node}}
	}
	old := exit("cp-1", 5*time.Minute, c.PhaseEnded)
	for name, tt := range map[string]struct {
		later *observation
		want  bool
	}{
		"it exits with another error now": {exit("cp-1", time.Minute, c.PhaseOngoing), true},
		"on another node":                 {exit("cp-2", time.Minute, c.PhaseOngoing), false},
		"both errors are of one exit":     {exit("cp-1", 5*time.Minute, c.PhaseOngoing), false},
	} {
		if got := (&topology{all: []*observation{old, tt.later}}).superseded(old); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
