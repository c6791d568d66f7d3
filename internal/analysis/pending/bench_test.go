package pending_test

import (
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/pending/pendingtest"
)

// BenchmarkGroups tells why 10,000 pods wait in a cluster of 5,000 nodes, with the
// smallest change for as many causes as ktriage pending works them out for.
func BenchmarkGroups(b *testing.B) {
	waiters, world := pendingtest.Large()
	for b.Loop() {
		if gs := pending.Groups(pending.Input{Waiters: waiters, World: world, Most: 30}); len(gs) == 0 {
			b.Fatal("none")
		}
	}
	b.ReportMetric(b.Elapsed().Seconds()/float64(b.N), "s/run")
}
