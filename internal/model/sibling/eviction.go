package sibling

import (
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
)

// defaultEvictionHard applies if no hard threshold is set. Source: DefaultEvictionHard in pkg/kubelet/eviction/defaults_linux.go.
var defaultEvictionHard = map[condition.Kind]string{
	condition.MemoryLow: "memory.available<100Mi",
	condition.DiskFull:  "nodefs.available<10%, nodefs.inodesFree<5%, imagefs.available<15%",
}

var evictionSignals = map[condition.Kind][]string{
	condition.MemoryLow: {"memory."},
	condition.DiskFull:  {"nodefs.", "imagefs.", "containerfs."},
}

// EvictionThresholds describes the thresholds at which a node's kubelet reports a shortage, and where they are set.
// Without the node's own configuration it goes by kubeadm's. It returns "" if neither is known.
func (f Fleet) EvictionThresholds(node string, shortage condition.Kind, stored Stored) string {
	settings, source := stored.Kubelet, "kubeadm's ConfigMap kube-system/kubelet-config (the node's own file was not read)"
	if i := f.Find(condition.Kubelet, node); i != nil && len(i.settings[KubeletConfig]) > 0 {
		for _, flag := range []string{"--eviction-hard", "--eviction-soft"} {
			if s, ok := i.settings[Flags][flag]; ok {
				return "the kubelet runs with " + flag + "=" + s.value
			}
		}
		settings = map[string]string{}
		for name, s := range i.settings[KubeletConfig] {
			settings[name], source = s.value, s.file
		}
	}
	if len(settings) == 0 || evictionSignals[shortage] == nil {
		return ""
	}
	var set []string
	hasHard := false
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		field, signal, _ := strings.Cut(name, ".")
		hasHard = hasHard || field == "evictionHard"
		concerns := slices.ContainsFunc(evictionSignals[shortage], func(prefix string) bool { return strings.HasPrefix(signal, prefix) })
		if concerns && (field == "evictionHard" || field == "evictionSoft") {
			set = append(set, field+" "+signal+"<"+settings[name])
		}
	}
	switch {
	case len(set) > 0:
		return strings.Join(set, ", ") + ", in " + source
	case hasHard:
		return ""
	}
	return "the kubelet's default of " + defaultEvictionHard[shortage] + ", as there is no evictionHard in " + source
}
