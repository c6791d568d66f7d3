package cluster

import (
	"slices"
	"testing"
)

func TestMarkSeparateEtcds(t *testing.T) {
	member := func(pod, node, port, initialCluster string) Instance {
		return Instance{Role: RoleEtcd, Pod: pod + "-" + node, Node: node, Flags: map[string]string{
			"advertise-client-urls": "https://" + node + ":" + port, "initial-cluster": initialCluster,
		}}
	}
	server := func(overrides string) Instance {
		return Instance{Role: RoleAPIServer, Node: "a", Flags: map[string]string{"etcd-servers": "https://127.0.0.1:2379", "etcd-servers-overrides": overrides}}
	}
	first, alone := member("etcd", "a", "2379", "a=https://a:2380"), member("etcd", "b", "2379", "b=https://b:2380")
	second, joined := member("etcd-ev", "a", "4002", "a=https://a:4003"), member("etcd-ev", "b", "4002", "a=https://a:4003,b=https://b:4003")
	for name, tc := range map[string]struct {
		pods []Instance
		want []string
	}{
		"a second etcd on the same nodes":   {[]Instance{first, second, joined, server("/events#https://127.0.0.1:4002")}, []string{"", "events", "events", ""}},
		"without the API server's pod":      {[]Instance{joined, first, second}, []string{"ev", "", "ev"}},
		"on a node of its own":              {[]Instance{first, alone, server("/events#https://b:2379")}, []string{"", "events", ""}},
		"members that list only themselves": {[]Instance{first, alone, server("")}, []string{"", "", ""}},
	} {
		markSeparateEtcds(tc.pods)
		var got []string
		for _, p := range tc.pods {
			got = append(got, p.Store)
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
