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

// memberWith returns a member with a mean WAL fsync latency. The member a leads.
func memberWith(name string, fsync float64) budget.Member {
	return budget.Member{Name: name, IsLeader: name == "a", Fsync: metrics.Latency{Window: metrics.Histogram{Count: 1, Sum: fsync}}}
}

func TestNoiseDoesNotChangeTheSuccessor(t *testing.T) {
	for fsyncOfB, want := range map[float64]string{0.001: "b", 0.003: "b", 0.06: "c"} {
		var w weighing
		w.Etcd = budget.Etcd{
			Members: []budget.Member{memberWith("c", 0.002), memberWith("a", 0.002), memberWith("b", fsyncOfB)},
			Links:   []budget.Link{{Ends: [2]string{"a", "b"}, RTT: 0.306}, {Ends: [2]string{"a", "c"}, RTT: 0.303}, {Ends: [2]string{"b", "c"}, RTT: 0.001}},
		}
		if got := w.nextLeader(); got != want {
			t.Errorf("with an fsync of %gs on b: got %q, want %q", fsyncOfB, got, want)
		}
	}
}

func TestADistantFollowerIsNoSuccessor(t *testing.T) {
	var w weighing
	w.Etcd = budget.Etcd{
		Members: []budget.Member{memberWith("a", 0.3), memberWith("b", 0.002), memberWith("c", 0.002)},
		Links:   []budget.Link{{Ends: [2]string{"a", "b"}, RTT: 0.04}, {Ends: [2]string{"a", "c"}, RTT: 0.001}, {Ends: [2]string{"b", "c"}, RTT: 0.04}},
	}
	if got := w.nextLeader(); got != "c" {
		t.Errorf("got %q, want c", got)
	}
}

func TestRequestsThatHaveBecomeSlowGoBeforeThoseThatUsuallyAre(t *testing.T) {
	var findings []checks.Finding
	writes := func(server string, seconds, usual float64) budget.Budget {
		f := checks.Finding{Target: collectors.Target{Component: collectors.APIServer, Name: server}}
		f.Status, f.Observation.Kind = checks.Warning, c.APISlow
		findings = append(findings, f)
		return budget.Budget{Work: budget.Write, Target: f.Target, Seconds: seconds, UsualSeconds: usual}
	}
	budgets := []budget.Budget{writes("cp-3", 0.87, 0.51), writes("cp-1", 0.61, 0.02)}
	if got, _ := slowest(findings, budgets); got.Target.Name != "cp-1" {
		t.Errorf("got %s, want cp-1", got.Target)
	}
}
