package program

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// systemUnits run other things than their own program.
var systemUnits = []string{
	"ssh", "cron", "atd", "user@", "getty", "systemd-", "dbus", "containerd", "docker", "crio", "kube", "etcd", "k3s", "rke2", "k0s",
	"snap.microk8s",
}

// IsOwnService reports whether a unit exists for the process that is in it, and is no part of Kubernetes.
func IsOwnService(unit string) bool {
	isPrefix := func(prefix string) bool { return strings.HasPrefix(unit, prefix) }
	return strings.HasSuffix(unit, ".service") && !slices.ContainsFunc(systemUnits, isPrefix)
}

// LowCPUWeight is a tenth of systemd's default. A service with it yields to its neighbours, and still gets every idle cycle.
const LowCPUWeight = "10"

var uninterruptible = lazyregexp.New(`mysqld|mariadbd|mariadb\.|mysql\.|postgres|patroni|kine|dqlite|mongod|ceph|gluster|drbd|iscsi|nfs|` +
	`longhorn|portworx|minio|zfs|multipath|linstor|libvirt|qemu|vault|consul|redis|apt|dpkg|dnf|yum|rpm|zypper|unattended|packagekit|` +
	`mount-s3|geesefs|` + // CSI drivers start these FUSE daemons as transient units, which look like jobs of systemd-run
	`(?i:network)|netplan|dhclient|dhcpcd|resolv|dnsmasq|chrony|ntp|keepalived|haproxy|nginx|envoy|openvswitch|ovs|wg-quick|wireguard|` +
	`tailscale|openvpn|strongswan|bird|frr|firewalld|cri-docker|snap\.k8s`)

// MustKeepRunning reports whether one of the names of a unit or its processes is that of a package manager, or of a
// database, storage server, load balancer or network service on which a cluster may depend.
func MustKeepRunning(names ...string) bool {
	return slices.ContainsFunc(names, uninterruptible().MatchString)
}

var unpausable = lazyregexp.New(`(?i)^(?:ssh|cron|atd|login|su|tmux|screen|systemd|etcd|kubeadm|rpm|zypper)`)

// MustNotPause reports whether one of some programs serves logins and jobs, or holds something until it ends.
// For example, etcd reuses no free page while etcdctl saves a snapshot.
func MustNotPause(names ...string) bool {
	return slices.ContainsFunc(names, unpausable().MatchString)
}
