package stored

import (
	"encoding/json"
	"testing"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

func FuzzReduce(f *testing.F) {
	fuzzseed.Add(f)
	f.Add("apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\napiServer:\n  extraArgs:\n  - {name: v, value: \"2\"}\n")
	f.Add("apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\nscheduler:\n  extraArgs: {v: \"2\"}\n")
	f.Fuzz(func(t *testing.T, document string) {
		configMap, err := json.Marshal(map[string]any{"data": map[string]string{ClusterKey: document}})
		if err != nil {
			t.Fatal(err)
		}
		kept, err := Document(Reduce(ClusterURL, configMap), ClusterKey)
		if err != nil {
			return
		}
		if _, err := ParseCluster(kept); err != nil {
			t.Errorf("a capture keeps %q, which a replay cannot read: %v", kept, err)
		}
	})
}
