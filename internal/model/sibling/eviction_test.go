package sibling

import (
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
)

func TestEvictionThresholds(t *testing.T) {
	var f Fleet
	f.add(condition.Kubelet, "own").set(KubeletConfig, "/k.yaml", "", map[string]string{"evictionHard.memory.available": "9Gi", "evictionSoft.nodefs.available": "30%"})
	stored := Stored{Kubelet: map[string]string{"kind": "KubeletConfiguration"}}
	for _, tt := range []struct {
		node     string
		shortage condition.Kind
		stored   Stored
		want     string
	}{
		{"own", condition.MemoryLow, stored, "evictionHard memory.available<9Gi, in /k.yaml"},
		{"own", condition.DiskFull, stored, "evictionSoft nodefs.available<30%, in /k.yaml"},
		{"other", condition.MemoryLow, stored, "the kubelet's default of memory.available<100Mi, as there is no evictionHard in " +
			"kubeadm's ConfigMap kube-system/kubelet-config (the node's own file was not read)"},
		{"other", condition.MemoryLow, Stored{}, ""},
	} {
		if got := f.EvictionThresholds(tt.node, tt.shortage, tt.stored); got != tt.want {
			t.Errorf("%s, %s: got %q, want %q", tt.node, tt.shortage, got, tt.want)
		}
	}
}
