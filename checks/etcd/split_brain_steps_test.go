package etcd

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/cluster"
)

func TestARejoinRestartsTheClientsOfTheMember(t *testing.T) {
	servers := func(etcdServers string, nodes ...string) (pods []cluster.Instance) {
		for _, node := range nodes {
			pods = append(pods, cluster.Instance{Role: cluster.RoleAPIServer, Node: node, Flags: map[string]string{"etcd-servers": etcdServers}})
		}
		return pods
	}
	const local = "https://127.0.0.1:2379"
	for _, tc := range []struct {
		name          string
		pods          []cluster.Instance
		want          string
		isConditional bool
	}{
		{"each uses its own member", servers(local, "cp-1", "cp-2", "cp-3"), "cp-3", false},
		{"each lists all members", servers(local+",https://10.0.0.3:2379", "cp-3", "cp-1"), "cp-1,cp-3", false},
		{"etcd is behind one name", servers("https://etcd.example:2379", "api-1", "api-2"), "api-1,api-2", false},
		{"the node has no mirror pod", servers(local, "cp-1", "cp-2"), "cp-3", true},
		{"no pod is known", nil, "cp-3", true},
	} {
		if got := restartClientsOf("cp-3", tc.pods); got.On != tc.want || (got.If != "") != tc.isConditional {
			t.Errorf("%s: got a restart on %q if %q, want one on %q", tc.name, got.On, got.If, tc.want)
		}
	}
}
