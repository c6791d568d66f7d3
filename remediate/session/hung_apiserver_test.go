package session

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestAnAPIServerWithAnotherMemberKeepsRunning(t *testing.T) {
	const local = "https://127.0.0.1:2379"
	for servers, want := range map[string]bool{local: true, local + ",https://10.0.0.2:2379": false, "https://127.0.0.1:12379": false, "": false} {
		node := host.Node{
			Manifests: []host.Manifest{{Role: host.Etcd, Args: []string{"etcd", "--listen-client-urls=" + local + ",https://10.0.0.1:2379"}}},
			Processes: []host.Process{{Role: host.APIServer, Args: []string{"kube-apiserver", "--etcd-servers=" + servers}}},
		}
		if got := usesOnlyLocalMember(node); got != want {
			t.Errorf("--etcd-servers=%s: got %t", servers, got)
		}
	}
}
