package host

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestAKillInTheUnitOfAServiceThatIsDownIsItsOwn(t *testing.T) {
	with := func(r host.Role) host.Node { return host.Node{Service: &host.Service{Role: r}} }
	events := host.Node{Processes: []host.Process{{Role: host.Etcd, Separate: true, Cgroup: "/system.slice/etcd-events.service"}}}
	for _, tt := range []struct {
		node   host.Node
		role   host.Role
		cgroup string
		want   bool
	}{
		{with(host.K3s), host.K3s, "/system.slice/k3s.service", true},
		{with(host.K3s), host.K3s, "/system.slice/k3s-edge.service", true},
		{with(host.K3s), host.K3s, "/openrc.k3s", true},
		{with(host.RKE2), host.RKE2, "/system.slice/rke2-server.service", true},
		{with(host.K0s), host.APIServer, "/system.slice/k0scontroller.service", true},
		{with(host.Kubelite), host.Kubelite, "/system.slice/snap.microk8s.daemon-kubelite.service", true},
		{host.Node{}, host.Etcd, "/system.slice/etcd.service", true},
		{host.Node{}, host.Etcd, "/system.slice/system-etcd.slice/etcd@main.service", true},
		{with(host.K3s), host.K3s, "/system.slice/docker-1f.scope/system.slice/k3s.service", false},
		{host.Node{}, host.Etcd, "/system.slice/build-agent.service", false},
		{host.Node{Manifests: []host.Manifest{{Role: host.Etcd}}}, host.Etcd, "/system.slice/etcd.service", false},
		{events, host.Etcd, "/system.slice/etcd-events.service", false},
	} {
		if got := inOwnUnit(tt.node, tt.role, tt.cgroup); got != tt.want {
			t.Errorf("%s in %s: got %t, want %t", tt.role, tt.cgroup, got, tt.want)
		}
	}
}

func TestAKillOnANestedNodeNeedsThePodUID(t *testing.T) {
	const nested = "/docker/n2/kubepods/burstable/pod9f3c/1"
	for _, tt := range []struct {
		task string
		uids []string
		want bool
	}{
		{nested, []string{"9f3c"}, true},
		{nested, nil, false},
		{"/kubepods/burstable/pod9f3c/1", nil, true},
	} {
		if got := isLocalKill(host.Kill{Task: tt.task}, nil, tt.uids); got != tt.want {
			t.Errorf("%s with UIDs %q: got %t, want %t", tt.task, tt.uids, got, tt.want)
		}
	}
}
