package annotate

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestIsExpendable(t *testing.T) {
	server := []corev1.Container{{Ports: []corev1.ContainerPort{{ContainerPort: 9443}}}}
	claim := []corev1.Volume{{VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}}}
	for name, tt := range map[string]struct {
		spec  corev1.PodSpec
		phase corev1.PodPhase
		want  bool
	}{
		"a plain pod":           {corev1.PodSpec{}, corev1.PodRunning, true},
		"it has finished":       {corev1.PodSpec{}, corev1.PodSucceeded, false},
		"a server":              {corev1.PodSpec{Containers: server}, corev1.PodRunning, false},
		"a sidecar that serves": {corev1.PodSpec{InitContainers: server}, corev1.PodRunning, false},
		"a claim":               {corev1.PodSpec{Volumes: claim}, corev1.PodRunning, false},
	} {
		if got := isExpendable(&corev1.Pod{Spec: tt.spec, Status: corev1.PodStatus{Phase: tt.phase}}); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}
