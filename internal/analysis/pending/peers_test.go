package pending

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/pods"
)

func TestOneRepairUnblocksSeveralRollouts(t *testing.T) {
	blocked := func(name string, replicas int) Group {
		s := subject{ns: "shop", name: name + "-1", owner: pods.Owner{Kind: "Deployment", Name: name}, pod: &corev1.Pod{}}
		s.siblings.running = replicas
		return Group{Changes: []Change{s.replaceInPlace("the rollout is blocked by its own old pod")}}
	}
	var edited []string
	for _, r := range blocked("web", 1).Cover(blocked("api", 3)).Cover(blocked("pay", 1)).Changes[0].remedies() {
		edited = append(edited, r.Action.Args()[2])
	}
	if want := []string{"deployment/web", "deployment/api"}; !slices.Equal(edited, want) {
		t.Errorf("the repair edits %q, want %q", edited, want)
	}
}
