package sibling

import (
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
)

func TestRequiredKubeletFieldsAreNoDifference(t *testing.T) {
	var fleet Fleet
	kubelet := fleet.add(condition.Kubelet, "cp-1")
	kubelet.byKubeadm = true
	kubelet.set(drift.KubeletConfig, "/var/lib/kubelet/config.yaml", "", map[string]string{
		"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", "maxPods": "7",
	})
	got, _ := fleet.Overwritten(condition.Kubelet, "cp-1", Stored{Kubelet: map[string]string{}})
	if len(got) != 1 || got[0].Setting != "maxPods" {
		t.Errorf("got %v, want only maxPods", got)
	}
}
