package objectedit

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestAPreviewSaysThatRecreateStopsAllReplicas(t *testing.T) {
	for kind, field := range map[string]string{"Deployment": "strategy", "StatefulSet": "updateStrategy"} {
		with := func(image string) (w *workload) {
			text := "{kind: " + kind + ", spec: {replicas: 3, " + field + ": {type: Recreate}, template: {spec: {containers: [{image: " + image +
				"}]}}}, status: {replicas: 3, readyReplicas: 3, availableReplicas: 3}}"
			if err := yaml.Unmarshal([]byte(text), &w); err != nil {
				t.Fatal(err)
			}
			return w
		}
		if got := with("new").disturbance(with("old")); !strings.HasPrefix(got, "stops 3 running replicas before any new pod starts") {
			t.Errorf("%s: got %q", kind, got)
		}
	}
}
