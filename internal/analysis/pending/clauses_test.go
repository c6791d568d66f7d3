package pending

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/pods"
)

func TestRejectionsAccountForEveryNode(t *testing.T) {
	const controlPlane = "untolerated taint {node-role.kubernetes.io/control-plane}"
	on := func(nodes int, text string) pods.Reason {
		r := pods.Shorten(text)
		r.Nodes = nodes
		return r
	}
	for _, c := range []struct {
		nodes   int
		reasons []pods.Reason
		want    string
	}{
		{1, []pods.Reason{on(1, "Insufficient memory")}, "the only node has insufficient memory"},
		{8, []pods.Reason{on(5, "Insufficient cpu"), on(3, controlPlane)}, "all 5 worker nodes have insufficient cpu"},
		{8, []pods.Reason{on(2, "Too many pods"), on(6, "didn't match Pod's node affinity/selector")}, "both eligible nodes have too many pods"},
		{4, []pods.Reason{on(3, "Insufficient cpu"), on(1, "were unschedulable")}, "3 of 4 nodes have insufficient cpu, and 1 is cordoned"},
		{3, []pods.Reason{on(3, "didn't match pod anti-affinity rules")}, "3 of 3 nodes didn't match pod anti-affinity rules"},
		{
			1, []pods.Reason{on(1, "didn't have free ports for the requested pod ports")},
			"the only node didn't have free ports for the requested pod ports (host port in use)",
		},
		{
			2, []pods.Reason{on(2, "had volume node affinity conflict")},
			"2 of 2 nodes didn't match PersistentVolume's node affinity (volume node affinity conflict)",
		},
		{
			3, []pods.Reason{on(2, "Insufficient cpu"), on(2, "Insufficient memory")},
			"2 of 3 nodes have insufficient cpu, and 2 have insufficient memory (a node can have several reasons)",
		},
		{3, []pods.Reason{on(3, "GPU is asleep")}, "all 3 nodes are ruled out (GPU is asleep)"},
		{3, []pods.Reason{on(0, "pod has unbound immediate PersistentVolumeClaims")}, "the pod has unbound immediate PersistentVolumeClaims"},
	} {
		w := pods.Waiter{Said: pods.Message{Nodes: c.nodes, Reasons: c.reasons}}
		if got := Rejections(w, c.reasons, nil); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
