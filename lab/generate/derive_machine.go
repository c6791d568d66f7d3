package generate

import (
	"fmt"
	"strings"
)

// filesystemChanges mounts something over each directory that a program needs. The mounts are the node's own: none changes a
// filesystem of the host.
func (n Node) filesystemChanges() []Change {
	const (
		rebind = "mount --rbind %[1]s %[1]s; mount -o remount,bind,"
		full   = "mount -t tmpfs -o size=64k tmpfs %[1]s; head -c 1M /dev/zero >%[1]s/core 2>/dev/null || true"
	)
	mounts := map[string]struct {
		doc, script string
		names       []string
	}{
		"read-only": {"is mounted read-only", rebind + "ro %[1]s", []string{"read-only", "ro"}},
		"noexec":    {"is mounted noexec", rebind + "noexec %[1]s", []string{"noexec"}},
		"full":      {"is a full filesystem", full, []string{"full", "space", "100%"}},
		"hidden":    {"is hidden by an empty filesystem", "mount -t tmpfs tmpfs %[1]s", []string{"mount", "mounted", "empty", "missing", "does not exist"}},
	}
	var out []Change
	for _, d := range []struct{ dir, program, ways string }{
		{"/var/lib/etcd", "etcd", "read-only full"},
		{"/var/lib/kubelet", kubelet, "read-only"},
		{"/var/lib/containerd", containerd, "read-only noexec"},
		{"/var/log/pods", "", "read-only full"},
		{"/var/lib/cni", "", "read-only full"},
		{"/usr/lib/cni", "", "noexec hidden"},
		{cniDir, containerd, "hidden"},
	} {
		for way := range strings.FieldsSeq(d.ways) {
			m, dir := mounts[way], strings.Replace(d.dir, "/usr/lib/cni", "/opt/cni/bin", 1)
			l := label(Filesystem, dir[1:]+"/"+way, dir+" "+m.doc, []string{dir, d.dir}, m.names)
			out = append(out, n.script(l, fmt.Sprintf(m.script, d.dir), "mount --make-rprivate "+d.dir+"; umount --lazy "+d.dir, strings.Fields(d.program)...))
		}
	}
	return out
}

// networkChanges alters the routes, the firewall and the sysctls of the node's network namespace.
func (n Node) networkChanges() []Change {
	var out []Change
	for _, c := range []struct{ id, doc, do, undo, names string }{
		{"ip-forward", "net.ipv4.ip_forward is 0", "sysctl -qw net.ipv4.ip_forward=0", "sysctl -qw net.ipv4.ip_forward=1", "ip_forward"},
		{"default-route", "the default route is deleted", "ip route save default >/root/route; ip route del default", "ip route restore </root/route", "default route"},
		{"pod-route", "a rule makes the pod network unreachable", "ip rule add to 10.244.0.0/16 unreachable", "ip rule del to 10.244.0.0/16 unreachable", "10.244.0.0/16,route"},
		{"loopback", "the loopback interface is down", "ip link set lo down", "ip link set lo up", "loopback,lo"},
		{"udp", "the firewall drops UDP", "iptables -w -t raw -I OUTPUT -p udp -j DROP", "iptables -w -t raw -D OUTPUT -p udp -j DROP", "firewall,UDP"},
		{"local-ports", "net.ipv4.ip_local_port_range has two ports", "sysctl -n net.ipv4.ip_local_port_range >/root/ports; sysctl -qw net.ipv4.ip_local_port_range='40000 40001'",
			`sysctl -qw net.ipv4.ip_local_port_range="$(cat /root/ports)"`, "ip_local_port_range,ephemeral ports"},
	} {
		out = append(out, n.script(label(Network, c.id, c.doc, strings.Split(c.names, ",")), c.do, c.undo))
	}
	return out
}
