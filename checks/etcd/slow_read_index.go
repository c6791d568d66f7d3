package etcd

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed slow_read_index.md
var slowReadIndexDoc string

// SlowReadIndex looks for members whose consistent reads wait for the leader.
var SlowReadIndex = &checks.Check{
	ID:        "etcd-slow-read-index",
	Component: collectors.Etcd,
	Title:     "etcd's linearizable reads are confirmed quickly",
	Doc:       slowReadIndexDoc,
	Observes:  condition.EtcdSlow,
	Needs:     slices.Concat([]collectors.Any{etcd.ReadIndexes, etcd.ServerMetrics, etcd.PeerMetrics}, suspects, demand),
	Remedies: []checks.Remedy{
		{Title: "check that all members agree on the leader", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
		{Title: "check CPU usage and I/O wait on the leader's node", Command: "{load}", Risk: checks.ReadOnly, Where: effect.Described},
	},
	Run: slowReadIndex,
}

const readIndexSource = "etcd: a read index that takes over 1s counts as slow" // server/etcdserver/v3_server.go, retried every 500ms

func slowReadIndex(p *checks.Pass) {
	for m, x := range checks.Each(p, etcd.ReadIndexes) {
		if !x.Slow.Watched {
			p.Unknown(m, collectors.Gapf(collectors.NotAsked, "%.0f slow ReadIndex requests since startup; current rate unknown: %s", x.Slow.Total, x.Slow.Why))
			continue
		}
		in := "in " + checks.Seconds(x.Slow.Elapsed)
		if n := x.Slow.Delta + x.Failed.Delta; n == 0 {
			p.OK(m, "no slow ReadIndex requests %s; %.0f since startup", in, x.Slow.Total)
			continue
		}
		symptom := describeReadIndexes(x.Slow.Delta, x.Failed.Delta, in)
		v := p.Warn(m, "%s", symptom).
			SawAmount(etcd.ReadIndexes, "slow", checks.CountOf(x.Slow.Delta), checks.CountOf(0), readIndexSource).
			SawAmount(etcd.ReadIndexes, "failed", checks.CountOf(x.Failed.Delta), checks.CountOf(0), readIndexSource).
			Number("slow", x.Slow.Delta).Number("failed", x.Failed.Delta)
		loaded(p, v, m)
		b := findBottleneck(p, m)
		if b.kind == noBottleneck && x.Failed.Delta == 0 && waitsForNetwork(p, m) {
			v.WithCause("this follower alone gets slow replies from the leader, probably because of packet loss").WithEffect("%s", symptom).
				Note(checks.NoteReason, "neither the follower's disk nor its CPU accounts for the wait")
			v.Observes(condition.PacketLoss).Flag(condition.Inferred).OnlyRemedy(checks.Remedy{
				Title:   "show the retransmissions of etcd's peer connections, and the interfaces' drops",
				Command: "ss -tin '( sport = :2380 or dport = :2380 )'; ip -s link", Risk: checks.ReadOnly, Where: effect.Node,
			})
		}
		b.addTo(v)
	}
}

func describeReadIndexes(slow, failed float64, window string) string {
	switch {
	case slow == 0:
		return fmt.Sprintf("linearizable reads fail, as ReadIndex failed %s %s", checks.Times(failed), window)
	case failed == 0:
		return fmt.Sprintf("linearizable reads are slow (%s, %s took over 1s)", window, checks.Count(slow, "ReadIndex request"))
	}
	return fmt.Sprintf("linearizable reads are slow (%s, %s took over 1s and %.0f failed)", window, checks.Count(slow, "ReadIndex request"), failed)
}

// prompt is the p99 of a step, in seconds, below which even several of them in a row do not make a slow ReadIndex.
const prompt = 0.125

// waitsForNetwork reports whether only lost packets are left to account for a member's slow ReadIndex requests: another
// follower has none, its RTT is low, and its fsyncs are quick, which they are not in a process that is short of CPU.
func waitsForNetwork(p *checks.Pass, m collectors.Target) bool {
	compared := false
	servers, _ := checks.All(p, etcd.ServerMetrics)
	for _, a := range servers {
		s := a.Value
		x, gap := checks.Of(p, etcd.ReadIndexes, a.Target)
		switch {
		case a.Gap != nil, gap != nil, !x.Slow.Watched, !s.HasLeader, !s.HadLeader, s.IsLeader != s.WasLeader:
			return false
		case a.Target.Is(m) && s.IsLeader, !a.Target.Is(m) && x.Slow.Delta+x.Failed.Delta > 0:
			return false
		}
		compared = compared || !a.Target.Is(m) && !s.IsLeader
	}
	quick := func(h metrics.Histogram) bool {
		q, ok := h.Quantile(0.99)
		return ok && q.Value < prompt
	}
	peers, _ := checks.Of(p, etcd.PeerMetrics, m)
	for _, l := range peers.RTT {
		if l.Window.Sum > rttWarn*l.Window.Count {
			return false
		}
	}
	fsync, _ := checks.Of(p, etcd.FsyncLatency, m)
	commit, _ := checks.Of(p, etcd.CommitLatency, m)
	return compared && quick(fsync.Window) && (commit.Window.Count == 0 || quick(commit.Window))
}
