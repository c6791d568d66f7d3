package fit

import (
	"slices"
	"strings"
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestRoomIsMadeOnlyWithoutALoss(t *testing.T) {
	const (
		owned   = "ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: u, controller: true}]"
		running = "nodeName: a, containers: [{name: c, resources: {requests: {cpu: 1500m}}}]"
	)
	waiting := pod("p", "", "nodeSelector: {kubernetes.io/hostname: a}, containers: [{name: c, resources: {requests: {cpu: 1}}}]")
	spent := &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "all"},
		Spec:       policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}},
	}
	for _, test := range []struct {
		name, meta, spec string
		budget           *policyv1.PodDisruptionBudget
		want             bool
	}{
		{name: "a replica", meta: owned, want: true},
		{name: "no controller"},
		{name: "emptyDir", meta: owned, spec: ", volumes: [{name: v, emptyDir: {}}]"},
		{name: "hostPath", meta: owned, spec: ", volumes: [{name: v, hostPath: {path: /data}}]"},
		{name: "a StatefulSet", meta: strings.Replace(owned, "ReplicaSet", "StatefulSet", 1)},
		{name: "the node's network", meta: owned, spec: ", hostNetwork: true"},
		{name: "no other node", meta: owned, spec: ", nodeSelector: {kubernetes.io/hostname: a}"},
		{name: "a spent budget", meta: owned, budget: spent},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, p := read(t, node("a")+node("b")+pod("q", test.meta, running+test.spec)+waiting)
			if test.budget != nil {
				c.PodDisruptionBudgets = append(c.PodDisruptionBudgets, test.budget)
			}
			moves := func(x Change) bool { return x.Summary == "make room for cpu on node a by moving default/q" }
			if got := slices.ContainsFunc(New(c).Changes(p), moves); got != test.want {
				t.Errorf("moves the pod: %v, want %v", got, test.want)
			}
		})
	}
}
