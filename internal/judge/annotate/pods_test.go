package annotate

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors/objects"
)

func TestOnlyAKnownIntruderIsNamed(t *testing.T) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "batch", Labels: map[string]string{"pod-template-hash": "5d8f"},
		OwnerReferences: []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "scheduler-5d8f", Controller: new(true)}},
	}}
	for _, c := range []struct {
		found []*corev1.Pod
		want  bool
	}{
		{[]*corev1.Pod{pod}, true},
		{[]*corev1.Pod{pod, pod}, false},
		{[]*corev1.Pod{{}}, false},
	} {
		f := checks.Finding{Status: checks.Warning, Marks: []string{leases.HolderKey.Mark("scheduler-5d8f-x")}}
		traceIntruder(&f, func(string) []*corev1.Pod { return c.found }, func(*corev1.Pod) objects.Object { return nil })
		if got := checks.HasAttachment[Intruder](f); got != c.want {
			t.Errorf("with %d pods: got %t, want %t", len(c.found), got, c.want)
		}
	}
}
