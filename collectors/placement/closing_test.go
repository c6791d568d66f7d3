package placement

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestANodeKeepsTheTimeOfItsCordon(t *testing.T) {
	at := metav1.NewTime(time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC))
	node := &corev1.Node{}
	node.ManagedFields = []metav1.ManagedFieldsEntry{
		{Manager: "kubelet", Time: &at},
		{Time: &at, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:unschedulable":{}}}`)},
	}
	var w World
	w.add(node)
	if got := w.Nodes[0].ManagedFields; len(got) != 1 || !got[0].Time.Equal(&at) || got[0].FieldsV1 == nil {
		t.Errorf("got %v, want only the entry of the cordon", got)
	}
}
