package bottleneck

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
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
