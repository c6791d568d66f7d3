package remediate

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/edit"
)

// leaderWaits is how many times as long as the leader's own read a request may take and still be put down to the leader. It
// waits for the leader's raft loop or link more than once (heuristic).
const leaderWaits = 4

// mayBeSlow reports whether a member is the leader that the plan relieves. It stays slow as a follower.
func (g *gate) mayBeSlow(member string) bool {
	return g.plan.tolerates(slowLeader) && member == g.plan.State.Leader
}

// leaderExplains reports whether the plan relieves a leader that is slow enough to have delayed a request that long.
func (g *gate) leaderExplains(p *checks.Pass, delay time.Duration) bool {
	if !g.plan.tolerates(slowLeader) {
		return false
	}
	measured, _ := checks.One(p, memberDelays) // without metrics, the reads decide
	r, _ := checks.Of(p, etcd.TimedReads, target(g.plan.State.Leader))
	return measured.LeadsSlowly(g.plan.State.Leader) || leaderWaits*r.Linearizable >= delay
}

// withLeaderFacts adds what leaderExplains reads, for a plan that needs it. Other plans do not scrape metrics at each step.
func (g *gate) withLeaderFacts(needs ...collectors.Any) []collectors.Any {
	if g.plan.Recipe == edit.MoveLeader {
		return append(needs, memberDelays, etcd.TimedReads)
	}
	return needs
}

// readsMayBeSlow reports whether a member's reads show nothing but the slow leader. A follower's linearizable read waits for
// the leader, and its serializable read does not, unless the API server relays it. That API server may stay slow after the transfer.
func (g *gate) readsMayBeSlow(p *checks.Pass, member string, r etcd.Reads) bool {
	if g.mayBeSlow(member) {
		return isAtMostLate(r.LinearizableGap) && isAtMostLate(r.SerializableGap)
	}
	if r.Relayed && r.LinearizableGap == nil && g.plan.tolerates(slowLeader) && r.Serializable <= slowRead+longestRelay(p) {
		return g.transferred || g.leaderExplains(p, max(r.Linearizable, r.Serializable))
	}
	if g.transferred || r.SerializableGap != nil || r.Serializable > slowRead || !isAtMostLate(r.LinearizableGap) {
		return false
	}
	if r.LinearizableGap != nil {
		return g.leaderExplains(p, leaderWaits*slowRead)
	}
	// If every read timed out, quorum might be lost. This one succeeded.
	leader, _ := checks.Of(p, etcd.TimedReads, target(g.plan.State.Leader))
	return g.leaderExplains(p, r.Linearizable) || (g.plan.tolerates(slowLeader) && leader.LinearizableGap != nil)
}

// longestRelay returns how much of a relayed read may be the API server's. All members share that delay, but it depends on
// which API server gets the request, so it may be twice that of the fastest read (heuristic).
func longestRelay(p *checks.Pass) (longest time.Duration) {
	all, _ := checks.All(p, etcd.TimedReads) // the guard has reported a gap
	for _, a := range all {
		if a.Gap == nil && a.Value.SerializableGap == nil && (longest == 0 || 2*a.Value.Serializable < longest) {
			longest = 2 * a.Value.Serializable
		}
	}
	return longest
}

func isAtMostLate(gap *collectors.Gap) bool { return gap == nil || gap.Reason == collectors.Timeout }
