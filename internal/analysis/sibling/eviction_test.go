package sibling

import (
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
)

func TestEvictionThresholds(t *testing.T) {
	var f Fleet
	f.add(condition.Kubelet, "own").set(drift.KubeletConfig, "/k.yaml", "", map[string]string{"evictionHard.memory.available": "9Gi", "evictionSoft.nodefs.available": "30%"})
	f.add(condition.Kubelet, "flag").set(drift.Flags, "", "--", map[string]string{"eviction-hard": "memory.available<1Gi"})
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
		{"flag", condition.MemoryLow, stored, "evictionHard memory.available<1Gi, in the kubelet's flag --eviction-hard"},
		{"flag", condition.DiskFull, stored, ""},
	} {
		if got := f.EvictionThresholds(tt.node, tt.shortage, tt.stored); got != tt.want {
			t.Errorf("%s, %s: got %q, want %q", tt.node, tt.shortage, got, tt.want)
		}
	}
}
