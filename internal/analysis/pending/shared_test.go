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
		return Group{
			pod:     pods.Waiter{Namespace: s.ns, Name: s.name, Owner: s.owner},
			Changes: []Change{s.replaceInPlace("the rollout is blocked by its own old pod")},
		}
	}
	groups := []Group{blocked("web", 1), blocked("api", 3), blocked("pay", 1), blocked("cart", 2)}
	var edited []string
	for _, r := range choose(groups, func(g Group) Group { return g }).Changes[0].remedies() {
		edited = append(edited, r.Action.Args()[2])
	}
	if want := []string{"deployment/api", "deployment/cart"}; !slices.Equal(edited, want) {
		t.Errorf("the repair edits %q, want %q, and no workload with a single replica", edited, want)
	}
}
