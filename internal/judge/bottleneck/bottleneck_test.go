package bottleneck

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/budget"
)

func warning(component collectors.Component, node string, kind c.Kind) *checks.Verdict {
	v := &checks.Verdict{Status: checks.Warning, Target: collectors.Target{Component: component, Name: node, Node: node}}
	return v.Observes(kind)
}

func writes(node string, seconds float64, inEtcd ...budget.StageTime) budget.Budget {
	return budget.Budget{
		Work: budget.Write, Target: collectors.Target{Component: collectors.APIServer, Name: node, Node: node}, Count: 20, Seconds: seconds,
		Parts: []budget.StageTime{{Stage: budget.Storage, Seconds: seconds, Parts: inEtcd}},
	}
}

func TestPacketLossStandsIfItsNodeIsSlowerThanAnother(t *testing.T) {
	for sibling, want := range map[float64]checks.Status{0.01: checks.Warning, 0.07: checks.Info} {
		loss := warning(collectors.Etcd, "a", c.PacketLoss).Flag(c.Inferred)
		in := Input{Budgets: []budget.Budget{writes("a", 0.08), writes("b", sibling)}}
		if got, _ := in.Weigh([]checks.Finding{checks.Finding(*loss)}); got[0].Status != want {
			t.Errorf("beside writes of %gs: got %s, want %s", sibling, got[0].Status, want)
		}
	}
}

func TestSlowProbesOnStarvedNodesAreNoSlowNetwork(t *testing.T) {
	for source, wantStorm := range map[budget.Link]bool{{RTT: 0.1}: true, {RTT: 0.1, Source: budget.Kernel}: false} {
		in := Input{Budgets: []budget.Budget{writes("a", 0.4, budget.StageTime{Stage: budget.Network, Seconds: 0.4})}}
		for _, ends := range [][2]string{{"a", "b"}, {"a", "c"}, {"b", "c"}} {
			source.Ends = ends
			in.Etcd.Links = append(in.Etcd.Links, source)
		}
		got, _ := in.Weigh([]checks.Finding{
			checks.Finding(*warning(collectors.APIServer, "", c.ListStorm)),
			checks.Finding(*warning(collectors.APIServer, "a", c.APISlow)),
			checks.Finding(*warning(collectors.Host, "a", c.CPUStarved)),
		})
		if got[0].Has(c.Bottleneck) != wantStorm {
			t.Errorf("RTTs from %v: the LIST storm is the bottleneck: got %t, want %t", source.Source, !wantStorm, wantStorm)
		}
	}
}
