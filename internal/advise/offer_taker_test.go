package advise

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

func TestStopTaker(t *testing.T) {
	meta := metav1.ObjectMeta{Namespace: "batch", Name: "export"}
	scheduled := meta
	scheduled.OwnerReferences = []metav1.OwnerReference{{Kind: "CronJob", Name: "nightly", Controller: new(true)}}
	deployment := func(replicas int32) objects.Object {
		return &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{Replicas: &replicas}}
	}
	job := func(m metav1.ObjectMeta, active int32) objects.Object {
		return &batchv1.Job{ObjectMeta: m, Status: batchv1.JobStatus{Active: active}}
	}
	const suspend = "fix object job/export -n batch --set spec.suspend=true"
	for name, tt := range map[string]struct {
		workload objects.Object
		want     string
	}{
		"a Job":            {job(meta, 1), suspend},
		"a CronJob's Job":  {job(scheduled, 1), suspend + "; fix object cronjob/nightly -n batch --set spec.suspend=true"},
		"a parallel Job":   {job(meta, 20), ""},
		"one replica":      {deployment(1), "fix object deployment/export -n batch --set spec.replicas=0"},
		"several replicas": {deployment(3), ""},
		"a StatefulSet":    {&appsv1.StatefulSet{ObjectMeta: meta}, ""},
		"no workload":      {},
	} {
		var commands []string
		for _, step := range stopTaker(tt.workload) {
			commands = append(commands, strings.Join(step.Action.Args(), " "))
		}
		if got := strings.Join(commands, "; "); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
