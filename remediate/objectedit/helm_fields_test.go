package objectedit

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestHelmUpgrade in lab/kubeadm/e2e has the same on a real API server, with Helm.
func TestOnlyHelmGetsItsFieldsBack(t *testing.T) {
	const ofHelm = `{"f:data":{"f:mode":{}},"f:metadata":{"f:annotations":{"f:meta.helm.sh/release-name":{}}}}`
	for name, test := range map[string]struct {
		operation, fields string
		want              []string
	}{
		"Helm 4":          {"Apply", ofHelm, []string{"helm"}},
		"Helm 3":          {"Update", ofHelm, []string{ownManager}},
		"another applier": {"Apply", `{"f:data":{"f:mode":{}}}`, []string{ownManager}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			s.put(settings, parse(t, "{kind: ConfigMap, data: {mode: old}, metadata: {managedFields: [{manager: helm, operation: "+
				test.operation+", fieldsV1: "+test.fields+"}]}}"))
			s.stored = func(d document) {
				if len(meta(d).GetManagedFields()) == 0 { // the write has changed values
					meta(d).SetManagedFields([]metav1.ManagedFieldsEntry{{Manager: ownManager, Operation: metav1.ManagedFieldsOperationUpdate}})
				}
			}
			if err := s.fix("cm/settings", "set data.mode=new"); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, entry := range meta(s.objects[settings]).GetManagedFields() {
				got = append(got, entry.Manager)
			}
			if mode := s.objects[settings]["data"].(document)["mode"]; !slices.Equal(got, test.want) || mode != "new" {
				t.Errorf("got mode %v and the managers %q, want new and %q", mode, got, test.want)
			}
		})
	}
}
