package situation

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

func TestCommandsAskEtcdWhereItListens(t *testing.T) {
	pod := func(node, address string) cluster.Instance {
		return cluster.Instance{Role: cluster.RoleEtcd, Pod: "etcd-" + node, Node: node, Flags: map[string]string{
			"listen-client-urls": "https://" + address + ":2379", "listen-metrics-urls": "http://" + address + ":2381",
		}}
	}
	ipv6 := host.Node{Manifests: []host.Manifest{{Role: host.Etcd, Args: []string{
		"etcd", "--listen-client-urls=https://[::1]:2379,https://[fd00::11]:2379", "--listen-metrics-urls=http://[::1]:2381",
	}}}}
	for _, tt := range []struct {
		name            string
		node            host.Node
		pods            []cluster.Instance
		client, metrics string
	}{
		{"nothing known", host.Node{}, nil, "https://127.0.0.1:2379", "http://127.0.0.1:2381/metrics"},
		{"the node's manifest", ipv6, nil, "'https://[::1]:2379'", "'http://[::1]:2381/metrics'"},
		{"another member's pod", host.Node{}, []cluster.Instance{pod("cp-3", "[::1]")}, "'https://[::1]:2379'", "'http://[::1]:2381/metrics'"},
		{"no loopback address", host.Node{}, []cluster.Instance{pod("cp-1", "10.0.0.1"), pod("cp-2", "10.0.0.2")}, "https://10.0.0.1:2379", "http://10.0.0.2:2381/metrics"},
	} {
		p := command.Place{Target: collectors.Target{Node: "cp-2"}, Etcd: "etcd-cp-1", Known: map[string]string{}}
		values(p.Known).addEtcdURLs(p, tt.node, tt.pods)
		if got, _ := p.Write("{etcdctl}"); !strings.Contains(got, " --endpoints="+tt.client+" ") {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.client)
		}
		if got, _ := p.Write("{etcd-metrics}"); got != "curl -s "+tt.metrics {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.metrics)
		}
	}
}
