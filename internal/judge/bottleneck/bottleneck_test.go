package bottleneck

import (
	"testing"
	"time"

	etcdchecks "github.com/ktriage/ktriage/checks/etcd"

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

func TestSlowProbesBesideAListStormAreNoSlowNetwork(t *testing.T) {
	for source, wantStorm := range map[budget.Link]bool{{RTT: 0.1}: true, {RTT: 0.1, Source: budget.Kernel}: false} {
		in := Input{Budgets: []budget.Budget{writes("a", 0.4, budget.StageTime{Stage: budget.Network, Seconds: 0.4})}}
		for _, ends := range [][2]string{{"a", "b"}, {"a", "c"}, {"b", "c"}} {
			source.Ends = ends
			in.Etcd.Links = append(in.Etcd.Links, source)
		}
		got, _ := in.Weigh([]checks.Finding{
			checks.Finding(*warning(collectors.APIServer, "", c.ListStorm)),
			checks.Finding(*warning(collectors.APIServer, "a", c.APISlow)),
		})
		if got[0].Has(c.Bottleneck) != wantStorm {
			t.Errorf("RTTs from %v: the LIST storm is the bottleneck: got %t, want %t", source.Source, !wantStorm, wantStorm)
		}
	}
}

func TestFastRequestsEndEarlierTimeouts(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for name, tt := range map[string]struct {
		phase   c.Phase
		ago     time.Duration
		flag    c.Flag
		seconds float64
		want    c.Course
	}{
		"before a fast window":  {c.PhaseOngoing, 5 * time.Second, c.TimedOut, 0.02, c.Course{Phase: c.PhaseEnded}},
		"before a slow window":  {c.PhaseOngoing, 5 * time.Second, c.TimedOut, 0.2, c.Course{Phase: c.PhaseOngoing}},
		"inside the window":     {c.PhaseOngoing, -5 * time.Second, c.TimedOut, 0.02, c.Course{Phase: c.PhaseOngoing}},
		"it recurs":             {c.PhaseRecurring, 5 * time.Second, c.TimedOut, 0.02, c.Course{Phase: c.PhaseRecurring, Dormant: true}},
		"another kind of error": {c.PhaseOngoing, 5 * time.Second, c.BadCertificate, 0.02, c.Course{Phase: c.PhaseOngoing}},
	} {
		message := warning(collectors.APIServer, "a", c.EtcdUnreachable).Flag(tt.flag)
		message.Observation.Logged, message.Observation.Course = true, c.Course{Phase: tt.phase, Last: start.Add(-tt.ago)}
		in := Input{Start: start, Budgets: []budget.Budget{writes("a", tt.seconds), writes("b", 0.02)}}
		got, _ := in.Weigh([]checks.Finding{checks.Finding(*message)})
		if x := got[0].Observation.Course; x.Phase != tt.want.Phase || x.Dormant != tt.want.Dormant {
			t.Errorf("%s: got %s (dormant: %t), want %s (%t)", name, x.Phase, x.Dormant, tt.want.Phase, tt.want.Dormant)
		}
	}
}

func TestProbesAreNoNetworkBesideAnotherCause(t *testing.T) {
	budgets := []budget.Budget{writes("a", 0.4,
		budget.StageTime{Stage: budget.Network, Seconds: 0.3, Probed: true}, budget.StageTime{Stage: budget.Unexplained, Seconds: 0.1})}
	slow := checks.Finding(*warning(collectors.APIServer, "a", c.APISlow))
	for root, want := range map[c.Kind]float64{c.ListStorm: 0.4, c.PeerLatencyHigh: 0.1} {
		cause := checks.Finding(*warning(collectors.APIServer, "", root).Flag(c.Bottleneck))
		if got := Corrected(budgets, []checks.Finding{cause, slow})[0].Find(budget.Unexplained).Seconds; got != want {
			t.Errorf("%s: %gs are unexplained, want %gs", root, got, want)
		}
	}
}

func TestADefragmentationIsTheBottleneckOnlyOnTheRequestsPath(t *testing.T) {
	for node, want := range map[string]checks.Status{"a": checks.Warning, "b": checks.Info} {
		defrag := warning(collectors.Etcd, node, c.Defragmenting).Flag(c.InGrace)
		defrag.Check, defrag.Status = etcdchecks.DefragInflight.ID, checks.Info
		in := Input{Budgets: []budget.Budget{writes("a", 2)}, Etcd: budget.Etcd{Members: []budget.Member{{Node: "a", IsLeader: true}, {Node: "b"}}}}
		got, _ := in.Weigh([]checks.Finding{checks.Finding(*defrag), checks.Finding(*warning(collectors.APIServer, "a", c.APISlow))})
		if got[0].Status != want {
			t.Errorf("on %s: got %s, want %s", node, got[0].Status, want)
		}
	}
}
