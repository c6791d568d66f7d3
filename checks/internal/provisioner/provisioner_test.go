package provisioner

import (
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func TestOnlyTheProvisionersOwnNamespaceIsRelaxedFirst(t *testing.T) {
	for namespace, want := range map[string]bool{"local-path-storage": true, "shop": false, "shop-local-path": false, "kube-system": false} {
		first, relaxes := repairs(namespace, "local-path-provisioner", "baseline")[0].Action.(*edit.Object)
		if relaxes != want || (relaxes && !first.IsNarrowest) {
			t.Errorf("%s: got the first action %+v, want a relaxation: %v", namespace, first, want)
		}
	}
}
