package advise

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/annotate"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

func TestAnIntruderIsStopped(t *testing.T) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "batch", Labels: map[string]string{"pod-template-hash": "5d8f"},
		OwnerReferences: []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "scheduler-5d8f", Controller: new(true)}},
	}}
	var f checks.Finding
	f.Revise().Attach(annotate.Intruder{Pod: pod})
	stop := emptyRun(t).RemediesFor(f)[0].Action.(*edit.Object)
	if got, want := strings.Join(stop.Args(), " "), "fix object deployment/scheduler -n batch --set spec.replicas=0"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if stop.Owner != (ownership.Owner{}) {
		t.Errorf("the pod's own controller counts as the owner of the Deployment: %v", stop.Owner)
	}
}
