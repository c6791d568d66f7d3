package placement

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

func TestANodeIsHeldWhileItsCloserIsAtWork(t *testing.T) {
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	type tags = map[string]string
	for name, tt := range map[string]struct {
		manager             string
		annotations, labels tags // of the node, and of the pod
		age                 time.Duration
		pod                 string
		isBlocked           bool
		drainScheduled      corev1.ConditionStatus
		want                string
	}{
		"a person":                        {manager: "kubectl", pod: "kured-x7k2p"},
		"kured":                           {manager: "kured", age: 20 * time.Minute, pod: "kured-x7k2p", isBlocked: true, want: "kured"},
		"kured, by its annotation":        {annotations: tags{"weave.works/kured-reboot-in-progress": "now"}, pod: "kured-x7k2p", want: "kured"},
		"kured may have ordered a reboot": {manager: "kured", age: time.Minute, want: "kured"},
		"kured went during its drain":     {manager: "kured", age: time.Minute, isBlocked: true},
		"kured went long ago":             {manager: "kured", age: 20 * time.Minute},
		"a budget blocks kured":           {manager: "kured", age: time.Hour, pod: "kured-x7k2p", isBlocked: true, want: "kured"},
		"kured is stuck":                  {manager: "kured", age: 3 * time.Hour, pod: "kured-x7k2p", want: "kured"},
		"the Job of an upgrade":           {manager: "kubectl", pod: "apply-agent", labels: tags{"upgrade.cattle.io/node": "a"}, want: "system-upgrade-controller"},
		"the Job of another node":         {manager: "kubectl", pod: "apply-agent", labels: tags{"upgrade.cattle.io/node": "b"}},
		"the MCO drains":                  {annotations: tags{"machineconfiguration.openshift.io/desiredDrain": "drain-rendered-1"}, want: "the Machine Config Operator"},
		"the MCO has finished":            {annotations: tags{"machineconfiguration.openshift.io/desiredDrain": "uncordon-rendered-1"}},
		"draino drains":                   {manager: "kubectl", drainScheduled: "True", pod: "draino-1", want: "draino"},
		"draino has drained":              {manager: "draino", drainScheduled: "False", pod: "draino-1", want: "draino"},
		"a person, long after draino":     {manager: "kubectl", drainScheduled: "False", pod: "draino-1"},
		"Talos":                           {annotations: tags{"talos.dev/cordoned": "true"}, want: "Talos"},
		"Flatcar":                         {annotations: tags{"flatcar-linux-update.v1.flatcar-linux.net/reboot-in-progress": "true"}, want: "Flatcar's update operator"},
		"Cluster API deletes the Machine": {manager: "manager", annotations: tags{"cluster.x-k8s.io/machine": "a"}, age: 3 * time.Hour, want: "Cluster API"},
		"a person cordons such a Machine": {manager: "kubectl", annotations: tags{"cluster.x-k8s.io/machine": "a"}},
	} {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a", Annotations: tt.annotations}, Spec: corev1.NodeSpec{Unschedulable: true}}
		node.ManagedFields = []metav1.ManagedFieldsEntry{{
			Manager: tt.manager, Time: &metav1.Time{Time: now.Add(-tt.age)}, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:unschedulable":{}}}`),
		}}
		if tt.drainScheduled != "" {
			node.Status.Conditions = []corev1.NodeCondition{{Type: "DrainScheduled", Status: tt.drainScheduled}}
		}
		objects.Strip(node)
		w := World{At: now}
		w.add(node)
		w.add(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: tt.pod, Labels: tt.labels}, Spec: corev1.PodSpec{NodeName: "a"}})
		if tt.isBlocked {
			w.add(&policyv1.PodDisruptionBudget{Spec: policyv1.PodDisruptionBudgetSpec{Selector: new(metav1.LabelSelector)}})
		}
		w.SeenNodes = w.Nodes
		if got := w.HeldNodes()["a"]; got.Name != tt.want || (got.Budget != "") != (tt.isBlocked && tt.want != "") {
			t.Errorf("%s: got %+v, want %q", name, got, tt.want)
		}
	}
}

func TestANodeIsAbandonedOnlyIfItsCloserIsGone(t *testing.T) {
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	for name, tt := range map[string]struct {
		manager, pod           string
		isEvicted, hasSomePods bool
		want                   bool
	}{
		"kured is gone":               {manager: "kured", pod: "web", want: true},
		"kured runs":                  {manager: "kured", pod: "kured-x7k2p"},
		"a pod is being evicted":      {manager: "kured", pod: "web", isEvicted: true},
		"not all pods were read":      {manager: "kured", pod: "web", hasSomePods: true},
		"a person has cordoned it":    {manager: "kubectl", pod: "web"},
		"draino has found it damaged": {manager: "draino", pod: "web"},
	} {
		node := &corev1.Node{Spec: corev1.NodeSpec{Unschedulable: true}}
		node.Name = "a"
		node.Annotations = map[string]string{"weave.works/kured-reboot-in-progress": "now"}
		node.ManagedFields = []metav1.ManagedFieldsEntry{{
			Manager: tt.manager, Time: &metav1.Time{Time: now.Add(-time.Hour)}, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:unschedulable":{}}}`),
		}}
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: tt.pod}, Spec: corev1.PodSpec{NodeName: "a"}}
		if tt.isEvicted {
			pod.DeletionTimestamp = &metav1.Time{Time: now}
		}
		w := World{At: now}
		w.add(node)
		w.add(pod)
		w.SeenNodes, w.SomePods = w.Nodes, tt.hasSomePods
		if got := w.AbandonedNodes()["a"]; got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}
