package sibling

import (
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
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
	const ofKubeadm = "kubeadm's ConfigMap kube-system/kubelet-config (the node's own file was not read)"
	settings := map[string]setting{}
	for name, value := range stored.Kubelet {
		settings[name] = setting{value, ofKubeadm}
	}
	if i := f.Find(condition.Kubelet, node); i != nil {
		if len(i.settings[drift.KubeletConfig]) > 0 {
			settings = maps.Clone(i.settings[drift.KubeletConfig])
		}
		for flag, field := range map[string]string{"--eviction-hard": "evictionHard", "--eviction-soft": "evictionSoft"} {
			if given, ok := i.settings[drift.Flags][flag]; ok { // it replaces the whole field
				maps.DeleteFunc(settings, func(name string, _ setting) bool { return strings.HasPrefix(name, field+".") })
				for threshold := range strings.SplitSeq(given.value, ",") {
					signal, value, _ := strings.Cut(threshold, "<")
					settings[field+"."+signal] = setting{value, "the kubelet's flag " + flag}
				}
			}
		}
	}
	var set, sources []string
	hasHard := false
	names := slices.Sorted(maps.Keys(settings))
	for _, name := range names {
		field, signal, _ := strings.Cut(name, ".")
		hasHard = hasHard || field == "evictionHard"
		concerns := slices.ContainsFunc(evictionSignals[shortage], func(prefix string) bool { return strings.HasPrefix(signal, prefix) })
		if concerns && (field == "evictionHard" || field == "evictionSoft") {
			set, sources = append(set, field+" "+signal+"<"+settings[name].value), append(sources, settings[name].file)
		}
	}
	switch {
	case len(set) > 0:
		return strings.Join(set, ", ") + ", in " + strings.Join(slices.Compact(sources), " and ")
	case hasHard, settings["kind"].file == "", evictionSignals[shortage] == nil:
		return ""
	}
	return "the kubelet's default of " + defaultEvictionHard[shortage] + ", as there is no evictionHard in " + settings["kind"].file
}
