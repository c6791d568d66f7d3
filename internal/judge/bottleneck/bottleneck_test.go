package bottleneck

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	apichecks "github.com/ktriage/ktriage/checks/apiserver"
	c "github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/budget"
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
		if got := in.Weigh([]checks.Finding{checks.Finding(*loss)}); got[0].Status != want {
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
		got := in.Weigh([]checks.Finding{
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
		got := in.Weigh([]checks.Finding{checks.Finding(*message)})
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
		in := Input{Budgets: []budget.Budget{writes("a", 2), writes("b", 1.5)}, Etcd: budget.Etcd{Members: []budget.Member{{Node: "a"}, {Node: "b", IsLeader: true}}}}
		got := in.Weigh([]checks.Finding{checks.Finding(*defrag), checks.Finding(*warning(collectors.APIServer, "a", c.APISlow))})
		if got[0].Status != want {
			t.Errorf("on %s: got %s, want %s", node, got[0].Status, want)
		}
	}
}

func TestAShortDefragmentationDoesNotExplainSlowRequests(t *testing.T) {
	for meanWait, want := range map[float64]bool{0.0005: false, 0.2: true} {
		defrag := warning(collectors.Etcd, "a", c.Defragmenting).Measure(c.Mean, meanWait)
		defrag.Check, defrag.Status = etcdchecks.DefragInflight.ID, checks.Info
		in := Input{Budgets: []budget.Budget{writes("a", 0.3)}, Etcd: budget.Etcd{Members: []budget.Member{{Node: "a", IsLeader: true}}}}
		got := in.Weigh([]checks.Finding{checks.Finding(*defrag), checks.Finding(*warning(collectors.APIServer, "a", c.APISlow))})
		if got[0].Has(c.Bottleneck) != want {
			t.Errorf("with a mean wait of %gs: got %t, want %t", meanWait, !want, want)
		}
	}
}

func TestASmallRiseNeedsAMeasuredCause(t *testing.T) {
	for name, tt := range map[string]struct {
		stage budget.Stage
		usual float64
		want  checks.Status
	}{
		"the link has become slow": {budget.Network, 0.02, checks.Warning},
		"the link was always slow": {budget.Network, 0.14, checks.Info},
		"the time is unexplained":  {budget.Unexplained, 0.02, checks.Info},
	} {
		b := writes("a", 0.15, budget.StageTime{Stage: tt.stage, Seconds: 0.15})
		b.UsualSeconds = tt.usual
		in := Input{Budgets: []budget.Budget{b}, Etcd: budget.Etcd{
			Members: []budget.Member{{Name: "a", Node: "a"}, {Name: "b", Node: "b", IsLeader: true}},
			Links:   []budget.Link{{Ends: [2]string{"a", "b"}, RTT: 0.07, Source: budget.Kernel}},
		}}
		rtt := warning(collectors.Etcd, "a", c.PeerLatencyHigh)
		rtt.Check, rtt.Status = etcdchecks.PeerRTTHigh.ID, checks.Info
		if got := in.Weigh([]checks.Finding{checks.Finding(*rtt)}); got[0].Status != tt.want {
			t.Errorf("%s: got %s, want %s", name, got[0].Status, tt.want)
		}
	}
}

func TestHostLoadIsHarmlessWhileMostRequestsAreFast(t *testing.T) {
	for median, want := range map[float64]checks.Status{0.04: checks.Info, 0.14: checks.Warning} {
		b := writes("a", 0.15)
		b.MedianSeconds = median
		got := Input{Budgets: []budget.Budget{b}}.Weigh([]checks.Finding{checks.Finding(*warning(collectors.Host, "a", c.CPUStarved))})
		if got[0].Status != want {
			t.Errorf("with a median of %gs: got %s, want %s", median, got[0].Status, want)
		}
	}
}

func TestFastRequestsDecideAFewSlowSamples(t *testing.T) {
	fsync := warning(collectors.Etcd, "a", c.WALFsyncSlow)
	fsync.Thin = true
	for seconds, want := range map[float64]int{0.02: 0, 0.2: 1} {
		in := Input{Budgets: []budget.Budget{writes("a", seconds)}}
		if got := in.Undecided([]checks.Finding{checks.Finding(*fsync)}); len(got) != want {
			t.Errorf("beside writes of %gs: %d findings are undecided, want %d", seconds, len(got), want)
		}
	}
}

func TestALeaseTimeoutEndsOnlyIfARenewalWouldBeFast(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for name, tt := range map[string]struct {
		node string // of the client; only "a" has an API server
		slow budget.Stage
		ago  time.Duration
		want c.Phase
	}{
		"other clients queue":     {"a", budget.Queue, 20 * time.Second, c.PhaseEnded},
		"a webhook is slow":       {"a", budget.Admission, 20 * time.Second, c.PhaseOngoing},
		"it may be retried yet":   {"a", budget.Queue, time.Second, c.PhaseOngoing},
		"a remote server is fast": {"b", budget.Queue, 20 * time.Second, c.PhaseEnded},
		"a remote server is slow": {"b", budget.Admission, 20 * time.Second, c.PhaseOngoing},
	} {
		b := writes("a", 0.02)
		b.Seconds, b.Parts = 2.02, append(b.Parts, budget.StageTime{Stage: tt.slow, Seconds: 2})
		message := warning(collectors.Scheduler, tt.node, c.LeaseRequestsFail).Flag(c.TimedOut)
		message.Observation.Logged, message.Observation.Course = true, c.Course{Phase: c.PhaseOngoing, Last: start.Add(-tt.ago)}
		got := Input{Start: start, Budgets: []budget.Budget{b}}.Weigh([]checks.Finding{checks.Finding(*message)})
		if phase := got[0].Observation.Course.Phase; phase != tt.want {
			t.Errorf("%s: got %s, want %s", name, phase, tt.want)
		}
	}
}

func TestDemandComesBeforeHostLoadInASmallRise(t *testing.T) {
	b := writes("a", 0.2)
	b.UsualSeconds = 0.02
	for _, demand := range []*checks.Verdict{warning(collectors.APIServer, "", c.RunawayWriter), warning(collectors.Controllers, "a", c.ClientThrottled)} {
		got := Input{Budgets: []budget.Budget{b}}.Weigh([]checks.Finding{checks.Finding(*demand), checks.Finding(*warning(collectors.Host, "a", c.CPUStarved))})
		if got[0].Status != checks.Warning || got[1].Status != checks.Info {
			t.Errorf("%s is %s and host load %s, want a warning and advice", demand.Observation.Kind, got[0].Status, got[1].Status)
		}
	}
}

func member(name string, fsync float64) budget.Member {
	return budget.Member{Name: name, Node: name, IsLeader: name == "a", Fsync: metrics.Latency{Window: metrics.Histogram{Count: 20, Sum: 20 * fsync}}}
}

func TestFastFsyncsEndAnEarlierSlowOne(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for fsync, want := range map[float64]c.Phase{0.005: c.PhaseEnded, 0.08: c.PhaseOngoing} {
		message := warning(collectors.Etcd, "a", c.WALFsyncSlow)
		message.Observation.Logged, message.Observation.Course = true, c.Course{Phase: c.PhaseOngoing, Last: start.Add(-20 * time.Second)}
		in := Input{Start: start, Budgets: []budget.Budget{writes("a", 0.2)}, Etcd: budget.Etcd{Members: []budget.Member{member("a", fsync)}}}
		if got := in.Weigh([]checks.Finding{checks.Finding(*message)}); got[0].Observation.Course.Phase != want {
			t.Errorf("beside fsyncs of %gs: got %s, want %s", fsync, got[0].Observation.Course.Phase, want)
		}
	}
}

func TestTheOnlySlowDiskComesBeforeHostLoad(t *testing.T) {
	for sibling, wantDisk := range map[float64]bool{0.005: true, 0.1: false} {
		in := Input{
			Budgets: []budget.Budget{writes("a", 0.7, budget.StageTime{Stage: budget.Unexplained, Seconds: 0.7}), writes("b", 0.1)},
			Etcd:    budget.Etcd{Members: []budget.Member{member("a", 0.1), member("b", sibling)}}, HasCompetitor: map[string]bool{"a": false},
		}
		disk := warning(collectors.Etcd, "a", c.WALFsyncSlow)
		disk.Check = etcdchecks.WALFsyncSlow.ID
		got := in.Weigh([]checks.Finding{
			checks.Finding(*disk), checks.Finding(*warning(collectors.Host, "a", c.CPUStarved)), checks.Finding(*warning(collectors.APIServer, "a", c.APISlow)),
		})
		if got[0].Has(c.Bottleneck) != wantDisk || got[1].Has(c.Bottleneck) == wantDisk {
			t.Errorf("beside another member's fsyncs of %gs: want the disk blamed to be %t", sibling, wantDisk)
		}
	}
}

func TestAPausedAPIServerLeadsToWhatTakesItsCPU(t *testing.T) {
	for name, tt := range map[string]struct {
		hasCompetitor bool
		rtt           float64
		want          c.Kind
	}{
		"with only a kubeconfig":    {false, 0.001, c.APIStalled},
		"a process takes the CPUs":  {true, 0.001, c.CPUStarved},
		"the node's links are slow": {true, 0.2, c.PeerLatencyHigh},
	} {
		b := writes("a", 0.05, budget.StageTime{Stage: budget.Unexplained, Seconds: 0.05})
		b.Seconds, b.UsualSeconds, b.Parts = 0.15, 0.02, append(b.Parts, budget.StageTime{Stage: budget.Unread, Seconds: 0.1})
		in := Input{Budgets: []budget.Budget{b}, HasCompetitor: map[string]bool{"a": tt.hasCompetitor}, Etcd: budget.Etcd{
			Members: []budget.Member{member("a", 0.001), member("b", 0.001)},
			Links:   []budget.Link{{Ends: [2]string{"a", "b"}, RTT: tt.rtt, Source: budget.Kernel}},
		}}
		pause := warning(collectors.APIServer, "a", c.APIStalled).Measure(c.Mean, 0.1)
		load, rtt := warning(collectors.Host, "a", c.CPUStarved).Flag(c.RunQueue), warning(collectors.Etcd, "a", c.PeerLatencyHigh)
		pause.Status, load.Status, load.Check, rtt.Check = checks.Info, checks.Info, hostchecks.CPUBusy.ID, etcdchecks.PeerRTTHigh.ID
		revised := in.Weigh([]checks.Finding{checks.Finding(*pause), checks.Finding(*load), checks.Finding(*rtt)})
		for _, f := range revised {
			if isCause := f.Has(c.Bottleneck) && f.Status == checks.Warning; isCause != (f.Observation.Kind == tt.want) {
				t.Errorf("%s: %s is the cause: %t, want only %s", name, f.Observation.Kind, isCause, tt.want)
			}
		}
	}
}

func TestAMeasuredFsyncStallComesBeforeInferredCPUStarvation(t *testing.T) {
	for p99, wantDisk := range map[float64]bool{1: true, 0.2: false} {
		disk, paused := warning(collectors.Etcd, "b", c.WALFsyncSlow).Measure(c.Latency, p99), warning(collectors.Etcd, "b", c.MemberStalled)
		disk.Check, paused.Check, paused.Status = etcdchecks.WALFsyncSlow.ID, etcdchecks.MemberStalled.ID, checks.OK
		in := Input{
			Budgets: []budget.Budget{writes("b", 3, budget.StageTime{Stage: budget.Unexplained, Seconds: 3}), writes("a", 0.02)},
			Etcd:    budget.Etcd{Members: []budget.Member{member("a", 0.001), member("b", 0.15)}},
		}
		got := in.Weigh([]checks.Finding{checks.Finding(*disk), checks.Finding(*paused), checks.Finding(*warning(collectors.APIServer, "b", c.APISlow))})
		if isDisk, isCPU := got[0].Has(c.Bottleneck), got[1].Status.Bad(); isDisk != wantDisk || isCPU == wantDisk {
			t.Errorf("with a p99 of %gs: the disk is blamed: %t, the CPU: %t", p99, isDisk, isCPU)
		}
	}
}

func TestARiseIsTheEffectOfADominantClient(t *testing.T) {
	for name, tt := range map[string]struct {
		flag    c.Flag
		seconds float64
		want    checks.Status
	}{
		"five times the usual":  {c.Dominant, 0.1, checks.Warning},
		"twice the usual":       {c.Dominant, 0.04, checks.OK},
		"one client among many": {"", 0.1, checks.OK},
	} {
		b := writes("a", tt.seconds)
		b.UsualSeconds = 0.02
		rise := warning(collectors.APIServer, "a", c.Anomaly)
		rise.Check, rise.Status = apichecks.LatencyRise.ID, checks.OK
		storm := warning(collectors.APIServer, "", c.ListStorm).Flag(tt.flag)
		got := Input{Budgets: []budget.Budget{b}}.Weigh([]checks.Finding{checks.Finding(*rise), checks.Finding(*storm)})
		if got[0].Status != tt.want {
			t.Errorf("%s: got %s, want %s", name, got[0].Status, tt.want)
		}
	}
}
