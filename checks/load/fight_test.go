package load

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestFights(t *testing.T) {
	side := func(manager, value string, n int) sample.Side {
		x := sample.Side{Manager: manager, Values: []string{value}, Count: n}
		if manager == "kube-controller-manager" {
			x.Subresource = "scale"
		}
		return x
	}
	const prefix = "reconcile loop: "
	for name, tt := range map[string]struct {
		edits int // in five seconds
		a, b  sample.Side
		want  string
	}{
		"two managers": {30, side("tuner", "12", 15), side("gitops", "2", 15), prefix +
			"gitops and tuner keep overwriting each other's .spec.replicas in Deployment shop/state; the field was overwritten 6.0 times per second; the values differ: gitops sets 2, tuner sets 12"},
		"two loops of kubectl scale": {30, side("kubectl", "2", 15), side("kubectl", "12", 15), prefix +
			"clients with the field manager kubectl keep overwriting each other's .spec.replicas in Deployment shop/state; the field was overwritten 6.0 times per second; " +
			"the value alternates between 2 and 12"},
		"GitOps and an autoscaler": {2, side("argocd", "2", 4), side("kube-controller-manager", "5", 4), prefix +
			"argocd and its HorizontalPodAutoscaler keep overwriting each other's .spec.replicas in Deployment shop/state; the field was overwritten 8 times recently; " +
			"the values differ: argocd sets 2, its HorizontalPodAutoscaler sets 5"},
		"scaling to zero":       {2, side("keda", "0", 4), side("kube-controller-manager", "5", 4), ""},
		"one slow client":       {2, side("cron", "2", 4), side("cron", "5", 4), ""},
		"a trigger is consumed": {2, side("cli", "1", 4), side("", sample.Removed, 4), ""},
		"two corrections":       {2, side("argocd", "2", 2), side("kubectl", "5", 2), ""},
	} {
		w := watch(sample.Object{Updates: tt.edits, Edits: tt.edits, Managers: counts{tt.a.Manager: tt.edits}})
		w.From = "7"
		findings, sampled := cluster{
			// The pods that the fight starts and stops would explain every write.
			rates: series{
				requests("PATCH", deployments, 200): float64(tt.edits) / 5, requests("POST", "pods", 201): 10, requests("DELETE", "pods", 200): 10,
			},
			watches: map[string]sample.Changes{"deployments": w}, flips: []sample.Flip{{Field: replicas, Sides: [2]sample.Side{tt.a, tt.b}}},
		}.diagnose(t.Context())
		got := ""
		for _, f := range findings {
			if f.Status != checks.OutOfScope {
				got += f.Summary
			}
		}
		if got != tt.want || !sampled {
			t.Errorf("%s: got %q (sampled: %t), want %q", name, got, sampled, tt.want)
		}
	}
}
