package bottleneck

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	apichecks "github.com/ktriage/ktriage/checks/apiserver"
	c "github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/model/function"
)

type verdicts = []*checks.Verdict

func from(check *checks.Check, status checks.Status, v *checks.Verdict) *checks.Verdict {
	v.Check, v.Status = check.ID, status
	return v
}

func slowAPI() *checks.Verdict { return warning(collectors.APIServer, "a", c.APISlow) }

func storm() *checks.Verdict { return warning(collectors.APIServer, "", c.ListStorm) }

func lossy() *checks.Verdict { return warning(collectors.Host, "a", c.PacketLoss) }

func busy(node string) *checks.Verdict { return warning(collectors.Host, node, c.CPUStarved) }

func limited(node string) *checks.Verdict {
	return warning(collectors.Host, node, c.CPUThrottled).With(c.Role, string(c.Etcd))
}

func crowded() *checks.Verdict {
	return from(hostchecks.CPUBusy, checks.Info, busy("a")).Flag(c.RunQueue)
}

func paused() *checks.Verdict {
	return warning(collectors.APIServer, "a", c.APIStalled).Measure(c.Mean, 0.4)
}

func fsyncOn(node string, status checks.Status) *checks.Verdict {
	return from(etcdchecks.WALFsyncSlow, status, warning(collectors.Etcd, node, c.WALFsyncSlow))
}

func throttledDisk() *checks.Verdict {
	return from(hostchecks.IOThrottled, checks.Warning, warning(collectors.Host, "a", c.DiskSlow))
}

func farAway() *checks.Verdict {
	return from(etcdchecks.PeerRTTHigh, checks.Warning, warning(collectors.Etcd, "a", c.PeerLatencyHigh))
}

func stalled(status checks.Status) *checks.Verdict {
	return from(etcdchecks.MemberStalled, status, warning(collectors.Etcd, "a", c.MemberStalled))
}

func defragmented() *checks.Verdict {
	return from(etcdchecks.DefragInflight, checks.Info, warning(collectors.Etcd, "a", c.Defragmenting))
}

func inStage(stage budget.Stage) *checks.Verdict {
	return from(apichecks.StageSlow, checks.Info, warning(collectors.APIServer, "a", c.StageSlow)).With(budget.InStage, string(stage))
}

func slowStore() *checks.Verdict { return warning(collectors.APIServer, "a", c.StoreSlow) }

func timedOut(component collectors.Component) *checks.Verdict {
	v := warning(component, "a", "")
	v.Status, v.Gap = checks.Unknown, &collectors.Gap{Reason: collectors.Timeout, Kind: collectors.ResponseTimeout}
	return v
}

func in(stage budget.Stage, seconds float64, where string, parts ...budget.StageTime) budget.StageTime {
	return budget.StageTime{Stage: stage, Seconds: seconds, Where: where, Parts: parts}
}

// cluster has three members. Writes through a spend their time in the given stages, and those through b are fast. The
// leader a has the given mean fsync, and etcd's probes say that its links are slow.
func cluster(fsync float64, stages ...budget.StageTime) Input {
	x := Input{HasCompetitor: map[string]bool{"a": true}, Etcd: budget.Etcd{
		Members: []budget.Member{member("a", fsync), member("b", 0.001), member("c", 0.001)},
		Links:   []budget.Link{{Ends: [2]string{"a", "b"}, RTT: 0.2}, {Ends: [2]string{"a", "c"}, RTT: 0.2}, {Ends: [2]string{"b", "c"}, RTT: 0.001}},
	}}
	if len(stages) == 0 {
		return x
	}
	slow := writes("a", 0)
	slow.UsualSeconds, slow.Parts = 0.02, stages
	for _, p := range stages {
		slow.Seconds += p.Seconds
	}
	x.Budgets = []budget.Budget{slow, writes("b", 0.02)}
	return x
}

func inEtcd(parts ...budget.StageTime) budget.StageTime { return in(budget.Storage, 1, "", parts...) }

func weigh(x Input, all verdicts) []checks.Finding {
	var findings []checks.Finding
	for _, v := range all {
		findings = append(findings, checks.Finding(*v))
	}
	return x.Weigh(findings)
}

// A branchCase lists possible causes. Each is the bottleneck once those before it are gone, and none of the others ever is.
type branchCase struct {
	in             Input
	causes, others verdicts
}

// failure returns how the case fails, or "".
func (tt branchCase) failure() string {
	for gone := range len(tt.causes) + 1 {
		causes := tt.causes[gone:]
		for i, f := range weigh(tt.in, slices.Concat(causes, tt.others)) {
			if want := i == 0 && len(causes) > 0; f.Has(c.Bottleneck) != want {
				return fmt.Sprintf("without the first %d causes, %s on %q is the bottleneck: got %t", gone, f.Observation.Kind, f.Target.Node, !want)
			}
		}
	}
	return ""
}

func branchCases() map[string]branchCase {
	var (
		readsFail   = warning(collectors.APIServer, "a", c.ReadsFail)
		lowMemory   = warning(collectors.Host, "a", c.MemoryLow)
		webhook     = warning(collectors.Webhooks, "", c.WebhookSlow).With(c.Webhook, "x")
		seats       = warning(collectors.APIServer, "a", c.SeatsExhausted).With(c.Level, "x")
		queued      = warning(collectors.APIServer, "a", c.RequestsQueued).With(c.Level, "x")
		unexplained = inEtcd(in(budget.Unexplained, 1, ""))
		smallRise   = in(budget.Storage, 0.2, "", in(budget.Unexplained, 0.2, ""))
		slowMembers = verdicts{warning(collectors.Etcd, "a", c.EtcdSlow), warning(collectors.Etcd, "b", c.EtcdSlow), warning(collectors.Etcd, "c", c.EtcdSlow)}
	)
	allSlow, undisturbed := cluster(0.001, inEtcd()), cluster(0.1, unexplained)
	allSlow.Budgets, undisturbed.HasCompetitor["a"] = allSlow.Budgets[:1], false
	inAudit := in(budget.Server, 1, "", in(budget.Audit, 0.9, ""), in(budget.Handling, 0.1, ""))
	unqueued, fastReads := cluster(0.001, in(budget.Server, 1, "")), cluster(0.001, in(budget.Server, 1, ""))
	unqueued.RunQueueWait = map[string]float64{"a": 0.01}
	reads := writes("a", 0.01)
	reads.Work, reads.Parts = budget.Read, []budget.StageTime{in(budget.Server, 0.01, "")}
	fastReads.Budgets = append(fastReads.Budgets, reads)
	return map[string]branchCase{
		"requests wait for the audit": {
			cluster(0.001, inAudit), verdicts{inStage(budget.Audit).Flag(budget.AtBackend), limited("a"), inStage(budget.Audit), busy("a")},
			verdicts{slowAPI(), inStage(budget.KMS).Flag(budget.AtBackend)},
		},
		"a stage without a backend may wait for a slow etcd": {cluster(0.001, inAudit, in(budget.Storage, 0.5, "")), nil, verdicts{slowAPI(), inStage(budget.Audit)}},
		"the API server's threads get their CPU":             {unqueued, nil, verdicts{slowAPI(), busy("a")}},
		"host load would delay the reads too":                {fastReads, nil, verdicts{slowAPI(), busy("a")}},
		"only Events wait for their etcd": {
			cluster(0.001, inEtcd(in(budget.OneStore, 1, "events"))),
			verdicts{slowStore(), storm(), slowStore().Flag(c.Inferred)}, verdicts{slowAPI(), busy("a"), stalled(checks.OK)},
		},

		"a member at its limit does not respond": {cluster(0.001), verdicts{limited("a").Flag(c.Failure)}, verdicts{readsFail}},
		"only one node's components time out":    {cluster(0.001), verdicts{crowded()}, verdicts{timedOut(collectors.Etcd), timedOut(collectors.APIServer)}},

		"writes wait for a webhook, and not for all else that is slow": {
			cluster(0.02, in(budget.Admission, 1, "x"), in(budget.Unread, 0.4, ""), in(budget.Storage, 0.9, "", in(budget.Fsync, 0.45, "a"), in(budget.Network, 0.45, ""))),
			verdicts{webhook},
			verdicts{
				slowAPI(), seats, limited("a"), storm(), busy("a"), farAway(), defragmented(), throttledDisk(), stalled(checks.OK),
				fsyncOn("a", checks.Warning).Measure(c.Mean, 0.4),
			},
		},
		"writes wait for a webhook, and not for a client": {cluster(0.001, in(budget.Admission, 1, "x")), verdicts{webhook}, verdicts{slowAPI(), storm()}},
		"writes wait for a seat":                          {cluster(0.001, in(budget.Queue, 1, "x")), verdicts{seats, queued}, verdicts{slowAPI(), webhook}},
		"the API server is slow itself": {
			cluster(0.001, in(budget.Server, 1, "")), verdicts{limited("a"), crowded(), storm(), lowMemory, busy("a")}, verdicts{slowAPI(), limited("b")},
		},
		"the API server is slow itself, and pauses": {cluster(0.03, in(budget.Server, 1, "")), verdicts{paused()}, verdicts{slowAPI()}},
		"a paused API server seems to wait for the disk": {
			cluster(0.03, in(budget.Unread, 0.4, ""), inEtcd(in(budget.Fsync, 1, "a"))),
			verdicts{limited("a"), crowded(), storm(), paused()}, verdicts{slowAPI(), limited("b")},
		},
		"a short pause does not account for the disk": {
			cluster(0.2, in(budget.Unread, 0.05, ""), inEtcd(in(budget.Fsync, 1, "a"))), verdicts{fsyncOn("a", checks.OK)}, verdicts{slowAPI(), paused()},
		},
		"requests arrive late over a slow link": {cluster(0.001, in(budget.Unread, 1, "")), verdicts{farAway()}, verdicts{slowAPI()}},
		"a member is defragmented":              {cluster(0.001, unexplained), verdicts{defragmented()}, verdicts{slowAPI()}},

		"all members are slow, and none was sampled": {allSlow, verdicts{storm()}, verdicts{slowAPI()}},
		"beside a slow disk, the client is in doubt": {allSlow, nil, verdicts{slowAPI(), storm(), fsyncOn("a", checks.Warning)}},
		"one member is slow, and was not sampled": {
			cluster(0.001, inEtcd()), verdicts{limited("a"), fsyncOn("a", checks.Warning)}, verdicts{slowAPI(), limited("b")},
		},

		"writes wait for fsync": {
			cluster(0.2, inEtcd(in(budget.Fsync, 1, "a"))), verdicts{throttledDisk(), limited("a"), fsyncOn("a", checks.OK)}, verdicts{slowAPI(), busy("a")},
		},
		"writes wait for commits on a fast disk": {
			cluster(0.001, inEtcd(in(budget.Commit, 1, "a"))),
			verdicts{warning(collectors.APIServer, "", c.RunawayWriter), warning(collectors.Etcd, "a", c.BackendCommitSlow)}, verdicts{slowAPI(), fsyncOn("a", checks.OK)},
		},
		"a tenth of the time is in the disk": {
			cluster(0.03, inEtcd(in(budget.Fsync, 0.1, "a"), in(budget.Unexplained, 0.9, ""))), verdicts{lossy()}, verdicts{slowAPI(), fsyncOn("a", checks.OK)},
		},
		"writes wait for the network": {
			cluster(0.001, inEtcd(in(budget.Network, 1, ""))), verdicts{limited("a"), stalled(checks.Warning), farAway()}, verdicts{slowAPI(), limited("b"), busy("a")},
		},
		"a tenth of the time is in the network": {
			cluster(0.001, inEtcd(in(budget.Network, 0.1, ""), in(budget.Unexplained, 0.9, ""))), verdicts{lossy()}, verdicts{slowAPI(), farAway()},
		},

		"no histogram explains the time in etcd": {
			cluster(0.001, unexplained),
			verdicts{limited("a"), lossy(), fsyncOn("c", checks.Warning).Measure(c.Mean, 0.4), crowded(), storm(), lowMemory, busy("a"), stalled(checks.OK)},
			verdicts{slowAPI(), limited("b"), busy("b"), fsyncOn("b", checks.Warning).Measure(c.Mean, 0.01)},
		},
		"one disk is slow, and nothing takes its node's CPUs": {undisturbed, verdicts{throttledDisk(), fsyncOn("a", checks.OK)}, verdicts{slowAPI(), busy("a")}},
		"single fsyncs stall": {
			cluster(0.1, unexplained), verdicts{throttledDisk(), fsyncOn("a", checks.Warning).Measure(c.Latency, 1), stalled(checks.OK)}, verdicts{slowAPI()},
		},

		"a member pauses, and its API server does not respond": {cluster(0.001), verdicts{stalled(checks.Warning).Measure(c.Mean, 0.3)}, verdicts{readsFail}},
		"an API server pauses for long":                        {cluster(0.001), verdicts{storm(), paused()}, nil},
		"nothing is seen to wait for a client or a link":       {cluster(0.001), nil, verdicts{storm(), farAway()}},

		"a small rise":                  {cluster(0.001, smallRise), verdicts{limited("a"), lossy(), crowded(), storm(), defragmented()}, verdicts{limited("b"), busy("a")}},
		"a small rise with a slow tail": {cluster(0.001, smallRise), verdicts{storm(), stalled(checks.OK)}, verdicts{slowAPI()}},

		"all members wait for the links of one": {cluster(0.001), verdicts{farAway()}, slowMembers},
	}
}

func TestBranches(t *testing.T) {
	for name, tt := range branchCases() {
		if failure := tt.failure(); failure != "" {
			t.Errorf("%s: %s", name, failure)
		}
	}
}

// TestEveryBranchIsNeeded removes each suspect and each clause of each branch in turn, and expects a case to fail.
func TestEveryBranchIsNeeded(t *testing.T) {
	cases := branchCases()
	doAllPass := func() bool {
		for _, tt := range cases {
			if tt.failure() != "" {
				return false
			}
		}
		return true
	}
	for _, table := range [][]branch{ofStalls, ofSlowRequests, ofPauses, ofSmallRise, ofEtcdAlone} {
		for i, whole := range table {
			for part, rest := range withOnePartRemoved(whole) {
				if table[i] = rest; doAllPass() {
					t.Errorf("no case needs %s of the branch %q", part, whole.name)
				}
			}
			table[i] = whole
		}
	}
}

func withOnePartRemoved(whole branch) map[string]branch {
	variants := map[string]branch{}
	add := func(part string, hasIt bool, remove func(*branch)) {
		if hasIt {
			rest := whole
			remove(&rest)
			variants[part] = rest
		}
	}
	add("when", whole.when != nil, func(b *branch) { b.when = nil })
	add("at", whole.at != nil, func(b *branch) { b.at = nil })
	add("seconds", whole.seconds != nil, func(b *branch) { b.seconds = nil })
	add("isFinal", whole.isFinal, func(b *branch) { b.isFinal = false })
	for i := range whole.suspects {
		add(fmt.Sprint("suspect ", i+1), true, func(b *branch) { b.suspects = slices.Delete(slices.Clone(b.suspects), i, i+1) })
	}
	return variants
}

// A stepCase says what becomes of its first finding.
type stepCase struct {
	in       Input
	findings verdicts
	holds    func(checks.Finding) bool
}

func (tt stepCase) passes() bool { return tt.holds(weigh(tt.in, tt.findings)[0]) }

func stepCases() map[string]stepCase {
	is := func(want checks.Status) func(checks.Finding) bool {
		return func(f checks.Finding) bool { return f.Status == want }
	}
	fast, inServer := cluster(0.001, in(budget.Storage, 0.02, "")), cluster(0.03, in(budget.Server, 1, ""))
	fast.Start = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	earlier := warning(collectors.APIServer, "a", c.EtcdUnreachable).Flag(c.TimedOut)
	earlier.Observation.Logged, earlier.Observation.Course = true, c.Course{Phase: c.PhaseOngoing, Last: fast.Start.Add(-5 * time.Second)}
	repaired := cluster(0.001)
	repaired.Etcd.Links = []budget.Link{{Ends: [2]string{"a", "b"}, RTT: 0.001, Source: budget.Kernel}}
	shortPause := paused()
	shortPause.Status = checks.Info
	return map[string]stepCase{
		"the kernel says that a link is fast again": {repaired, verdicts{farAway().With(c.Peer, "b")}, is(checks.Info)},
		"fast requests end an earlier timeout":      {fast, verdicts{earlier}, func(f checks.Finding) bool { return f.Observation.Ended() }},
		"the bottleneck is a warning":               {inServer, verdicts{crowded(), slowAPI()}, is(checks.Warning)},
		"a competing process is named": {inServer, verdicts{crowded(), slowAPI()}, func(f checks.Finding) bool {
			return strings.Contains(f.Cause, "another process")
		}},
		"a starved node casts doubt on an MTU fault": {
			inServer, verdicts{warning(collectors.Host, "a", c.PathMTU).Flag(c.Inferred), limited("a"), slowAPI()}, is(checks.Info),
		},
		"a short pause is a symptom of a limit": {inServer, verdicts{shortPause, limited("a")}, is(checks.Warning)},
		"a large rise impairs writes": {
			inServer, verdicts{from(apichecks.LatencyRise, checks.Warning, slowAPI()).Flag(function.Mild), limited("a")},
			func(f checks.Finding) bool { return !f.Has(function.Mild) },
		},
		"a stall behind slow writes does not impair reads": {
			cluster(0.001, inEtcd(in(budget.OneStore, 1, "events"))),
			verdicts{warning(collectors.APIServer, "", c.APIStalled), slowStore().With(c.Verb, "PUT"), slowAPI()},
			func(f checks.Finding) bool { return slices.Equal(f.Values(c.Verb), []string{"PUT"}) },
		},
		"another node's disk loses to the bottleneck": {
			cluster(0.2, inEtcd(in(budget.Fsync, 1, "a"))), verdicts{fsyncOn("b", checks.Warning), limited("a"), slowAPI()}, is(checks.Info),
		},
		"host load is harmless beside fast requests": {fast, verdicts{busy("a")}, is(checks.Info)},
		"a slight rise is a dominant client's effect": {
			cluster(0.001, in(budget.Storage, 0.1, "")), verdicts{from(apichecks.LatencyRise, checks.OK, slowAPI()), storm().Flag(c.Dominant)}, is(checks.Warning),
		},
	}
}

func TestSteps(t *testing.T) {
	for name, tt := range stepCases() {
		if !tt.passes() {
			t.Errorf("%s: got %+v", name, weigh(tt.in, tt.findings)[0])
		}
	}
}

// TestEveryStepIsNeeded removes each step in turn and expects a case to fail.
func TestEveryStepIsNeeded(t *testing.T) {
	all := steps
	t.Cleanup(func() { steps = all })
	for i := range all {
		steps = slices.Delete(slices.Clone(all), i, i+1)
		isNeeded := false
		for _, tt := range stepCases() {
			isNeeded = isNeeded || !tt.passes()
		}
		if !isNeeded {
			t.Errorf("no case needs step %d", i+1)
		}
	}
}
