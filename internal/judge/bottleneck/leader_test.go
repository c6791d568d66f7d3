package bottleneck

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

func TestOnlyALeaderThatLosesPacketsGetsASuccessor(t *testing.T) {
	onEitherEnd := lossy()
	onEitherEnd.Observation.Says = c.Suggests
	for name, tt := range map[string]struct {
		loss *checks.Verdict
		want []string
	}{
		"the leader":         {lossy(), []string{"b"}},
		"a follower":         {warning(collectors.Host, "c", c.PacketLoss), nil},
		"either of two ends": {onEitherEnd, nil},
	} {
		slow := cluster(0.001, inEtcd(in(budget.Network, 0.1, ""), in(budget.Unexplained, 0.9, "")))
		got := weigh(slow, verdicts{tt.loss, slowAPI()})[0]
		var next []string
		for _, leader := range checks.Attachments[NextLeader](got) {
			next = append(next, leader.Member)
		}
		if !got.Has(c.Bottleneck) || !slices.Equal(next, tt.want) {
			t.Errorf("%s: got the marks %v, want a bottleneck with the successor %v", name, got.Marks, tt.want)
		}
	}
}

func TestNoiseDoesNotChangeTheSuccessor(t *testing.T) {
	member := func(name string, fsync float64) budget.Member {
		return budget.Member{Name: name, IsLeader: name == "a", Fsync: metrics.Latency{Window: metrics.Histogram{Count: 1, Sum: fsync}}}
	}
	for fsyncOfB, want := range map[float64]string{0.001: "b", 0.003: "b", 0.06: "c"} {
		var w weighing
		w.Etcd = budget.Etcd{
			Members: []budget.Member{member("c", 0.002), member("a", 0.002), member("b", fsyncOfB)},
			Links:   []budget.Link{{Ends: [2]string{"a", "b"}, RTT: 0.306}, {Ends: [2]string{"a", "c"}, RTT: 0.303}, {Ends: [2]string{"b", "c"}, RTT: 0.001}},
		}
		if got := w.nextLeader(); got != want {
			t.Errorf("with an fsync of %gs on b: got %q, want %q", fsyncOfB, got, want)
		}
	}
}
