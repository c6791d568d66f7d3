package generate

import (
	"strings"
	"testing"
)

func TestK0sChanges(t *testing.T) {
	n := Node{Name: "cp-1", Services: []Service{{Name: k0sService}}, Files: map[string]NodeFile{
		k0sConfig: {Content: "kind: ClusterConfig\nspec:\n  api:\n    address: 10.88.0.11\n  workerProfiles:\n  - name: lab\n"},
	}}
	contents := map[string]string{}
	for _, c := range n.changes(1) {
		if len(c.Files) == 1 && c.Files[0].Path == k0sConfig {
			contents[strings.TrimPrefix(c.ID, string(c.Kind)+"/")] = c.Files[0].After.Content
		}
	}
	for id, want := range map[string]string{
		"etcd/max-txn-ops=0":    "  storage:\n    etcd:\n      extraArgs:\n        max-txn-ops: \"0\"\n",
		"kube-scheduler/port=0": "  scheduler:\n    extraArgs:\n      port: \"0\"\n",
		"kubelet/maxPods":       "  - name: lab\n    values:\n      maxPods: 3\n",
	} {
		if got := contents[id]; !strings.Contains(got, want) || !strings.Contains(got, "address: 10.88.0.11") {
			t.Errorf("%s: want\n%sin\n%s", id, want, got)
		}
	}
	if got := contents["k0s/spec.api.address/alter"]; got == "" || strings.Contains(got, "address: 10.88.0.11\n") {
		t.Errorf("the address is not altered: %q", got)
	}
}
