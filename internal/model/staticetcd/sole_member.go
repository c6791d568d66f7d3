package staticetcd

import (
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube"
)

// NamesOtherMembers reports whether a node's etcd has peers, or lists other members in --initial-cluster.
func NamesOtherMembers(n host.Node, peers []host.Peer) bool {
	return len(peers) > 0 || len(ParseInitialCluster(n.Flag(host.Etcd, "initial-cluster", ""))) > 1
}

// IsOwnEndpoint reports whether the administrator's kubeconfig names the node itself. The first node of a larger cluster lists only
// itself in --initial-cluster, but its kubeconfig usually names a load balancer.
func IsOwnEndpoint(n host.Node, files host.Files) bool {
	return files.Endpoint == net.JoinHostPort(n.Advertised(), n.Port())
}

// UnusedVolume returns the only hostPath of etcd's pod that no flag refers to. If --data-dir is on no volume, that was meant for the data.
func UnusedVolume(m host.Manifest) (host.Mount, bool) {
	unused := slices.DeleteFunc(slices.Clone(m.Mounts), func(x host.Mount) bool {
		return slices.ContainsFunc(m.Args, func(arg string) bool {
			_, value, _ := strings.Cut(arg, "=")
			return kube.IsMounted([]string{x.Inside}, value)
		})
	})
	if len(unused) != 1 {
		return host.Mount{}, false
	}
	return unused[0], true
}
