package finalizer

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestRemovalIsSuggestedOnlyForOthersFinalizers(t *testing.T) {
	for _, tt := range []struct {
		finalizers []string
		removal    bool
	}{
		{[]string{"example.com/cleanup"}, true},
		{[]string{"resources-finalizer.argocd.argoproj.io"}, true},
		{[]string{"cluster.x-k8s.io/machine"}, true},
		{[]string{"foregroundDeletion"}, false},
		{[]string{"service.kubernetes.io/load-balancer-cleanup"}, false},
		{[]string{"example.com/cleanup", "kubernetes.io/pvc-protection"}, false},
	} {
		got := Repairs("shop", tt.finalizers...)
		if removal := slices.ContainsFunc(got, func(r checks.Remedy) bool { return r.Risk == checks.Dangerous }); len(got) == 0 || removal != tt.removal {
			t.Errorf("%v: got %+v, want removal %t", tt.finalizers, got, tt.removal)
		}
	}
}
