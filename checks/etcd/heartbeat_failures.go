package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed heartbeat_failures.md
var heartbeatFailuresDoc string

// HeartbeatFailures looks for a leader too busy to say that it is there.
var HeartbeatFailures = threshold.NewCounter(checks.Check{
	ID:        "etcd-heartbeat-failures",
	Component: collectors.Etcd,
	Title:     "etcd's leader sends heartbeats on time",
	Doc:       heartbeatFailuresDoc,
	Observes:  condition.MemberStalled,
	Needs:     suspects,
	Remedies: []checks.Remedy{
		{Title: "check the leader's CPU usage and I/O wait", Command: "{load}", Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title:   "search the leader's log for late heartbeats",
			Command: "{log etcd 200} | grep -E 'heartbeat|slow fdatasync|overloaded'",
			Risk:    checks.ReadOnly,
		},
	},
}, threshold.Counter[etcd.Growth]{
	Input:    threshold.Each(etcd.HeartbeatFailures),
	Growth:   func(g etcd.Growth) etcd.Growth { return g },
	Warn:     checks.NewThreshold("warn", checks.InNumber, heartbeatsLate, "heartbeats sent late in the window", heartbeatsSource),
	None:     "no late heartbeats",
	Some:     func(n float64) string { return "the leader sent " + checks.Count(n, "heartbeat") + " late" },
	Annotate: explainLateHeartbeats,
})

const (
	// heartbeatsLate in the window is more than one stall, which counts once
	// for each follower, in a cluster of up to five (heuristic).
	heartbeatsLate   = 5
	heartbeatsSource = "heuristic"
)

func explainLateHeartbeats(p *checks.Pass, v *checks.Verdict) {
	b := findBottleneck(p, v.Target)
	// A leader waits only for its disk and for the CPU before it sends a heartbeat.
	starved := v.Status.Bad() && b.kind == noBottleneck && b.fastDisk != ""
	if starved {
		b.note = b.fastDisk // a starved process uses little CPU too, so its usage shows nothing
	}
	b.addTo(v)
	v.Flag(condition.Leader) // only a leader sends heartbeats
	if !v.Status.Bad() {
		return
	}
	v.WithEffect("followers start an election after 1s without a heartbeat")
	if starved {
		v.WithCause("%s, probably from CPU starvation", v.Cause)
	}
}
