package machine

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

// withoutOtherEtcds removes the logs or containers that belong to another etcd than the main one.
func withoutOtherEtcds[T any](n host.Node, all []T, owner func(T) (role host.Role, pod string)) []T {
	manifest, _ := n.Manifest(host.Etcd)
	mainPod := manifest.Pod + "-" + n.Name // as the kubelet names a static pod
	isMainSeen := slices.ContainsFunc(all, func(x T) bool {
		_, pod := owner(x)
		return pod == mainPod
	})
	return slices.DeleteFunc(all, func(x T) bool {
		role, pod := owner(x)
		if role != host.Etcd || pod == "" || pod == mainPod {
			return false
		}
		// The node's name may be a guess, so a pod belongs to the manifest with the longest matching name.
		var definition host.Manifest
		for _, m := range n.Manifests {
			if strings.HasPrefix(pod, m.Pod+"-") && len(m.Pod) > len(definition.Pod) {
				definition = m
			}
		}
		return definition.Separate || (isMainSeen && definition.Pod == "")
	})
}
