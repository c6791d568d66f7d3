package pending

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestWhatCountsAsATypo(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"sdd", "ssd"}: true, {"SSD", "ssd"}: true, {"disk-type", "disktype"}: true, {"prodution", "production"}: true,
		{"hdd", "ssd"}: false, {"gpu", "cpu"}: false, {"pool-1-a", "pool-2-a"}: false, {"us-east-1a", "us-east-1b"}: false,
		{"amd64", "arm64"}: false, {"", "ssd"}: false,
		{"m6g.large", "m6i.large"}: false, {"nvidia-a100", "nvidia-h100"}: false, {"team-a-pool", "team-b-pool"}: false,
	} {
		if got := isTypoOf(pair[0], pair[1]); got != want {
			t.Errorf("%q: got %t", pair, got)
		}
	}
}

func TestASelectorInAnotherDialectIsCorrected(t *testing.T) {
	for _, tt := range []struct{ key, value, tolerates, want string }{
		{masterRole, "", masterRole, "to " + controlPlaneRole + "=, and its toleration"},
		{masterRole, "true", controlPlaneRole, "to " + controlPlaneRole + "= in"},
		{controlPlaneRole, "true", controlPlaneRole, "to " + controlPlaneRole + "= in"},
		{corev1.LabelArchStable, "x86_64", controlPlaneRole, "to kubernetes.io/arch=amd64"},
		{corev1.LabelArchStable, "aarch64", controlPlaneRole, "add a node"},
	} {
		node := &corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: controlPlaneRole, Effect: corev1.TaintEffectNoSchedule}}}}
		node.Name, node.Labels = "cp-1", map[string]string{controlPlaneRole: "", corev1.LabelArchStable: "amd64"}
		pod := &corev1.Pod{Spec: corev1.PodSpec{NodeSelector: map[string]string{tt.key: tt.value}, Tolerations: []corev1.Toleration{{Key: tt.tolerates}}}}
		if got := clusterWith(pod, node).Changes[0].Summary; !strings.Contains(got, tt.want) {
			t.Errorf("%s=%s: got %q, want %q", tt.key, tt.value, got, tt.want)
		}
	}
}
