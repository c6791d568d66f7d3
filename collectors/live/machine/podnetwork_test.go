package machine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestPodNetwork(t *testing.T) {
	root := t.TempDir()
	for name, text := range map[string]string{
		"sys/class/net/eth0/mtu": "", "sys/class/net/cni0/mtu": "", "sys/class/net/veth1a/mtu": "", "sys/class/net/veth2b/mtu": "",
		"proc/sys/net/ipv4/ip_forward":                 "0\n",
		"proc/sys/net/ipv6/conf/all/forwarding":        "0\n",
		"proc/sys/net/bridge/bridge-nf-call-iptables":  "0\n",
		"etc/sysctl.d/10-k8s.conf":                     "net.ipv4.ip_forward=1\nnet.bridge.bridge-nf-call-iptables = 0\n",
		"etc/sysctl.d/60-hardening.conf":               "# net.ipv4.ip_forward = 1\nnet/ipv4/ip_forward = 0\n",
		"etc/sysctl.conf":                              "net.bridge.bridge-nf-call-iptables=1\n",
		"var/lib/cni/networks/pods/10.244.0.2":         "",
		"var/lib/cni/networks/pods/10.244.0.3":         "",
		"var/lib/cni/networks/pods/last_reserved_ip.0": "",
	} {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want := &host.PodNetwork{
		Veths:    2,
		Off:      []host.Sysctl{{Name: host.ForwardIPv4, File: "/etc/sysctl.d/60-hardening.conf"}, {Name: host.BridgeFilters}},
		Reserved: map[string]int{"/var/lib/cni/networks/pods": 2},
	}
	got := newSource(Config{Root: root}, nil).podNetwork(host.Node{Addresses: []string{"127.0.0.1", "192.0.2.1"}})
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	for _, c := range []struct {
		missing string
		want    []host.Sysctl
	}{
		{"proc/sys/net/bridge", []host.Sysctl{want.Off[0], {Name: host.BridgeFilters, Module: "br_netfilter"}}},
		{"proc/sys", nil}, // hidden, which says nothing about the module
	} {
		if err := os.RemoveAll(filepath.Join(root, c.missing)); err != nil {
			t.Fatal(err)
		}
		got := newSource(Config{Root: root}, nil).podNetwork(host.Node{Addresses: []string{"192.0.2.1"}})
		if diff := cmp.Diff(c.want, got.Off); diff != "" {
			t.Errorf("without %s:\n%s", c.missing, diff)
		}
	}
}
