package pending_test

import (
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/pending/pendingtest"
)

// named is how many owners a group names.
const named = 5

// 900 pods of 630 workloads, which wait for three things, are three groups, however
// much they differ otherwise.
func TestManyPodsAreFewGroups(t *testing.T) {
	waiters, world := pendingtest.Many()
	got := pending.Groups(pending.Input{Waiters: waiters, World: world})
	if len(got) != 3 {
		for _, g := range got {
			t.Logf("%d %s: %s", g.Pods, g.Turn, g.Cause)
		}
		t.Fatalf("%d groups, want 3", len(got))
	}
	for _, g := range got {
		if g.Pods != 300 || len(g.Workloads) != named || g.More != 210-named {
			t.Errorf("%d pods of %d and %d more workloads wait for: %s", g.Pods, len(g.Workloads), g.More, g.Cause)
		}
		if g.Turn == pending.Unschedulable && (len(g.Changes) == 0 || g.Unproved) {
			t.Errorf("no proved change for: %s", g.Cause)
		}
	}
}
