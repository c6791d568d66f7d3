package remediate

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// memberDelays lacks the measurements of members whose metrics cannot be read.
var memberDelays = &collectors.Fact[budget.Etcd]{
	ID:      "remediate.member-delays",
	Doc:     "the WAL fsync latency and peer RTT of the voting members",
	Needs:   []collectors.Any{etcd.Members, etcd.WhoIsWho, etcd.ServerMetrics, etcd.FsyncLatency, etcd.PeerMetrics},
	Targets: collectors.Single(etcd.Cluster),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (budget.Etcd, error) {
		return budget.ReadEtcd(s), nil
	},
}

// successor chooses the next leader by disk and peer RTT, among the voters that have caught up. It prefers the member that
// the plan has defragmented by then, if any. Without metrics, the one with the fewest free pages leads.
func (p *planner) successor(instead, defragmented string) (string, error) {
	var front uint64
	for _, m := range p.up() {
		front = max(front, p.status(m.Name).RaftIndex)
	}
	var candidates []string
	for _, m := range p.up() {
		st := p.status(m.Name)
		isVoter := m.Version != "" && !st.Learner
		willHaveCaughtUp := m.Name == defragmented || front-st.RaftIndex <= maxLag/10
		if m.Name != instead && isVoter && willHaveCaughtUp {
			candidates = append(candidates, m.Name)
		}
	}
	if len(candidates) == 0 {
		return "", refusef("wait until a follower has caught up", "no member can take over leadership from %s", instead)
	}
	freeShare := func(name string) float64 {
		st := p.status(name)
		return ratio(st.DBSize-st.DBSizeInUse, st.DBSize)
	}
	slices.SortStableFunc(candidates, func(a, b string) int { return cmp.Compare(freeShare(a), freeShare(b)) })
	measured, _ := memberDelays.One(p.snap)
	return measured.NextLeader(candidates, defragmented), nil
}
