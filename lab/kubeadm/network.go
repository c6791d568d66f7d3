package kubeadm

import (
	"context"
	"fmt"
	"os/exec"
	"strconv"
)

// connect links every node to a bridge on the workstation. Without workers, it also routes the pod subnets between the nodes.
// kubeadm needs a default route; it leads to the workstation and ends there.
func (l *Lab) connect(ctx context.Context) error {
	hub, err := l.Workstation.initPID()
	if err != nil {
		return err
	}
	// Without a fixed MAC address the bridge takes that of a port.
	err = l.Workstation.Run(ctx, fmt.Sprintf(`ip link add br0 address 02:00:00:00:00:01 up type bridge
		ip addr add %s/24 dev br0`, l.Workstation.IP))
	if err != nil {
		return err
	}
	return each(l.AllNodes(), func(m Machine) error {
		pid, err := m.initPID()
		if err != nil {
			return err
		}
		link := exec.CommandContext(ctx, "nsenter", "--target", strconv.Itoa(hub), "--net", "ip", "link", "add", m.Name,
			"master", "br0", "up", "type", "veth", "peer", "name", "eth0", "netns", strconv.Itoa(pid))
		if _, err := output(link); err != nil {
			return fmt.Errorf("link %s to the bridge: %w", m.Name, err)
		}
		script := fmt.Sprintf(`ip addr add %s/24 dev eth0; ip link set eth0 up; ip route add default via %s
			echo 1 >/proc/sys/net/ipv4/ip_forward`, m.IP, l.Workstation.IP)
		for _, peer := range l.Nodes {
			if peer != m && len(l.Workers) == 0 {
				script += fmt.Sprintf("\nip route add %s via %s", peer.PodCIDR, peer.IP)
			}
		}
		return m.Run(ctx, script)
	})
}
