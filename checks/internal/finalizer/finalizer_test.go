package finalizer

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestRemovalIsSuggestedOnlyForOthersFinalizers(t *testing.T) {
	for _, tt := range []struct {
		finalizers []string
		removed    int // the first ones
	}{
		{[]string{"example.com/cleanup"}, 1},
		{[]string{"resources-finalizer.argocd.argoproj.io"}, 1},
		{[]string{"cluster.x-k8s.io/machine"}, 1},
		{[]string{"foregroundDeletion"}, 0},
		{[]string{"service.kubernetes.io/load-balancer-cleanup"}, 0},
		{[]string{"example.com/cleanup", "kubernetes.io/pvc-protection"}, 1},
		{[]string{"example.com/cluster", "example.com/service"}, 2},
		{[]string{"db.alive.io/cleanup"}, 0},
		{[]string{"example.com/cleanup", "db.alive.io/cleanup"}, 1},
	} {
		repairs := Repairs(addon.Running{Leases: []string{"db/80807133.alive.io"}}, "shop", tt.finalizers...)
		var got []string
		if removal, ok := repairs[len(repairs)-1].Action.(*edit.Finalizers); ok {
			got = removal.Names
		}
		if want := tt.finalizers[:tt.removed]; !slices.Equal(got, want) {
			t.Errorf("%v: got the removal of %v, want %v", tt.finalizers, got, want)
		}
	}
}
