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

// UnusedVolume returns the hostPath that was meant for etcd's data, if no flag refers to it. It has kubeadm's name or path.
// Another unused volume may be one for snapshots.
func UnusedVolume(m host.Manifest) (host.Mount, bool) {
	unused := slices.DeleteFunc(slices.Clone(m.Mounts), func(x host.Mount) bool {
		const defaultDir = "/var/lib/etcd"
		isForData := x.Inside == m.EtcdDataMount || x.Inside == defaultDir || x.Host == defaultDir
		return !isForData || slices.ContainsFunc(m.Args, func(arg string) bool {
			_, value, _ := strings.Cut(arg, "=")
			return kube.IsMounted([]string{x.Inside}, value)
		})
	})
	if len(unused) != 1 {
		return host.Mount{}, false
	}
	return unused[0], true
}

// IsTemporary reports whether a directory is one that a reboot or systemd-tmpfiles empties.
func IsTemporary(dir string) bool {
	return kube.IsMounted([]string{"/tmp", "/var/tmp", "/run", "/var/run", "/dev/shm"}, dir)
}
