package remediate

import (
	"cmp"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/edit"
)

// A consensus is what most of the members that answer say about Raft. The recipes and [MemberRestart] measure each member by it.
type consensus struct {
	leader, term uint64
	committed    uint64 // the highest index of any
}

func consensusOf(states []etcd.State) (c consensus) {
	most := 0
	for _, st := range states {
		c.committed = max(c.committed, st.RaftIndex)
		agreeing := 0
		for _, other := range states {
			if st.Leader != 0 && other.Leader == st.Leader && other.Term == st.Term {
				agreeing++
			}
		}
		if agreeing > most {
			most, c.leader, c.term = agreeing, st.Leader, st.Term
		}
	}
	return c
}

// consensusAmong is consensusOf the members that answered.
func consensusAmong(answers []collectors.Answer[etcd.State]) consensus {
	var states []etcd.State
	for _, a := range answers {
		if a.Gap == nil {
			states = append(states, a.Value)
		}
	}
	return consensusOf(states)
}

// dissent says how a member disagrees about the leader or the term, as a predicate, or returns "".
func (c consensus) dissent(st etcd.State) string {
	switch {
	case st.Leader == 0:
		return "has no leader"
	case st.Leader != c.leader:
		return fmt.Sprintf("reports %s as leader, others %s", hex64(st.Leader), hex64(c.leader))
	case st.Term != c.term:
		return fmt.Sprintf("is in term %d, others in %d: an election is in progress", st.Term, c.term)
	}
	return ""
}

// lag says how a member is more than maxLag entries behind, as a predicate, or returns "".
func (c consensus) lag(st etcd.State) string {
	switch {
	case c.committed-st.RaftIndex > maxLag:
		return fmt.Sprintf("is %d entries behind", c.committed-st.RaftIndex)
	case st.RaftIndex > st.AppliedIndex+maxLag:
		return fmt.Sprintf("has %d entries to apply", st.RaftIndex-st.AppliedIndex)
	}
	return ""
}

func hasQuorum(sound, voters int) bool { return sound > voters/2 }

// members demands that the cluster and its members are those of the plan, by
// etcd's own list, and that no change of members is under way.
func (g *gate) members() *checks.Check {
	return guard("cure-members", "the cluster and its members match the plan, and no member is being added", func(p *checks.Pass) {
		m, gap := checks.One(p, etcd.Members)
		switch {
		case gap != nil:
			p.Unknown(etcd.Cluster, gap)
			return
		case !m.Listed:
			p.Unknown(etcd.Cluster, m.Why)
			return
		case hex64(m.ID) != g.plan.State.ClusterID:
			p.Warn(etcd.Cluster, "this is cluster %s, the plan is for %s", hex64(m.ID), g.plan.State.ClusterID)
			return
		}
		for _, x := range m.Members {
			want, ok := g.plan.State.Member(x.Name)
			switch {
			case x.Learner:
				p.Warn(x.Target(), "is a learner: a member is being added")
			case !x.Started:
				p.Warn(x.Target(), "was added and has not started")
			case !ok || want.ID != hex64(x.ID):
				p.Warn(x.Target(), "is not a member of the plan")
			default:
				p.OK(x.Target(), "is member %s, as planned", want.ID)
			}
		}
		if len(m.Members) < len(g.plan.State.Members) {
			p.Warn(etcd.Cluster, "has %s, the plan was made for %d", checks.Count(len(m.Members), "member"), len(g.plan.State.Members))
		}
	}, etcd.Members)
}

// whole demands that every voter answers, and that all agree on leader and
// term; if a member is about to be taken away, that a majority remains.
func (g *gate) whole(taking bool) *checks.Check {
	return guard("cure-whole", "every voter responds, all agree on leader and term, and quorum survives one blocked member", func(p *checks.Pass) {
		as, gap := checks.All(p, etcd.Status)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		answer, agreed, trouble := 0, consensusAmong(as), false
		for _, a := range as {
			st := a.Value
			planned, ok := g.plan.State.Member(a.Target.Name)
			if a.Gap != nil && g.excused(a.Target.Name) {
				p.Info(a.Target, "does not answer, as when the plan was made")
				continue
			}
			switch {
			case a.Gap != nil:
				p.Unknown(a.Target, a.Gap)
			case !ok || hex64(st.MemberID) != planned.ID:
				p.Warn(a.Target, "its address is served by member %s, not %s", hex64(st.MemberID), planned.ID)
			case agreed.dissent(st) != "":
				p.Warn(a.Target, "%s", agreed.dissent(st))
			case st.Learner:
				p.Warn(a.Target, "is a learner")
			default:
				answer++
				p.OK(a.Target, "answers, led by %s in term %d", hex64(st.Leader), st.Term).
					Number("size", float64(st.DBSize)).Number("inUse", float64(st.DBSizeInUse))
				continue
			}
			trouble = true
		}
		n := len(g.plan.State.Members)
		switch need := g.plan.State.quorum(); {
		case trouble: // was told
			p.OK(etcd.Cluster, "%d of %s are healthy, %d are needed", answer, checks.Count(n, "voter"), need)
		case len(as) != n:
			p.Warn(etcd.Cluster, "%s, the plan was made for %d", checks.Count(len(as), "member"), n)
		case !hasQuorum(answer, n):
			p.Warn(etcd.Cluster, "%d of %s answer, %d are needed", answer, checks.Count(n, "voter"), need)
		case g.plan.tolerates(rejectedWrites): // writes are rejected already, so a pause costs only reads
			p.OK(etcd.Cluster, "%d of %s answer, %d are needed", answer, checks.Count(n, "voter"), need)
		case taking && !hasQuorum(answer-1, n) && !(g.plan.Options.AllowSmall && n < 3 && answer == n):
			p.Warn(etcd.Cluster, "%d of %s answer: one more failure loses the quorum of %d", answer, checks.Count(n, "voter"), need)
		default:
			p.OK(etcd.Cluster, "%d of %s answer, %d are needed", answer, checks.Count(n, "voter"), need)
		}
	}, etcd.Status)
}

const leaderID = "cure-leader"

// leads demands that a certain member leads, by the word of all.
func (g *gate) leads(name string) *checks.Check {
	return guard(leaderID, "the leader matches the plan", func(p *checks.Pass) {
		want, ok := g.plan.State.Member(name)
		if !ok {
			p.Warn(etcd.Cluster, "no leader is known to the plan")
			return
		}
		as, gap := checks.All(p, etcd.Status)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		agree := 0
		for _, a := range as {
			if a.Gap != nil {
				continue // the whole demands it
			}
			if hex64(a.Value.Leader) != want.ID {
				p.Warn(a.Target, "reports %s as leader, not %s (%s): make a new plan", hex64(a.Value.Leader), name, want.ID)
				return
			}
			agree++
		}
		if agree < g.plan.State.quorum() {
			p.Unknown(etcd.Cluster, collectors.Gapf(collectors.NotAsked, "only %s reported a leader", checks.Count(agree, "member")))
			return
		}
		p.OK(etcd.Cluster, "%s is the leader according to %s", name, checks.Count(agree, "member"))
	}, etcd.Status)
}

// maxLag is how many entries a voter may be behind, in the log or in applying
// it. etcd sends a whole snapshot from 5000 on; a busy cluster writes some
// hundred between two answers.
const maxLag = 1000

func (g *gate) lag() *checks.Check {
	return guard("cure-lag", fmt.Sprintf("no voter is more than %d entries behind", maxLag), func(p *checks.Pass) {
		as, gap := checks.All(p, etcd.Status)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		agreed := consensusAmong(as)
		for _, a := range as {
			st := a.Value
			switch {
			case a.Gap != nil && g.excused(a.Target.Name):
				p.Info(a.Target, "does not answer, as when the plan was made")
			case a.Gap != nil:
				p.Unknown(a.Target, a.Gap)
			case st.AppliedIndex == 0:
				p.Unknown(a.Target, collectors.Gapf(collectors.Absent, "etcd %s does not report its applied index", st.Version))
			case agreed.lag(st) != "":
				warnUnless(p, g.mayBeSlow(a.Target.Name), a.Target, "%s", agreed.lag(st))
			default:
				p.OK(a.Target, "is %d entries behind", agreed.committed-st.RaftIndex)
			}
		}
	}, etcd.Status)
}

// slowRead is when a member is too busy to be touched: a read of one key takes
// milliseconds, and clients notice from 100 ms on. It leaves room for a machine
// that has other work.
const slowRead = 2 * time.Second

// reads demands that each voter reads, with the leader's word and from its own
// copy: the second hangs while a member is being defragmented.
func (g *gate) reads() *checks.Check {
	return guard("cure-reads", fmt.Sprintf("every voter reads a key within %s", slowRead), func(p *checks.Pass) {
		as, gap := checks.All(p, etcd.TimedReads)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		for _, a := range as {
			r := a.Value
			if g.excused(a.Target.Name) && (a.Gap != nil || r.SerializableGap != nil) {
				p.Info(a.Target, "does not answer, as when the plan was made")
				continue
			}
			mayBeSlow := a.Gap == nil && g.readsMayBeSlow(p, a.Target.Name, r)
			switch gap, took := cmp.Or(a.Gap, r.LinearizableGap, r.SerializableGap), max(r.Linearizable, r.Serializable); {
			case gap != nil && mayBeSlow:
				p.Info(a.Target, "did not read a key in time")
			case gap != nil:
				p.Unknown(a.Target, gap)
			case took > slowRead:
				warnUnless(p, mayBeSlow || g.disarming, a.Target, "took %s to read a key", checks.Seconds(took.Seconds()))
			default:
				p.OK(a.Target, "read a key in %s", checks.Seconds(took.Seconds()))
			}
		}
	}, g.withLeaderFacts(etcd.TimedReads)...)
}

// fit demands that the member that is to lead can.
func (g *gate) fit(name string) *checks.Check {
	return guard("cure-successor", "the next leader has caught up", func(p *checks.Pass) {
		as, gap := checks.All(p, etcd.Status)
		if gap != nil {
			p.Unknown(target(name), gap)
			return
		}
		var front uint64
		for _, a := range as {
			front = max(front, a.Value.RaftIndex)
		}
		var measured budget.Etcd
		if g.plan.Recipe == edit.MoveLeader { // the other recipes must move the leadership, and have chosen the best member
			measured, _ = checks.One(p, memberDelays)
		}
		st, gap := checks.Of(p, etcd.Status, target(name))
		switch {
		case gap != nil:
			p.Unknown(target(name), gap)
		case st.Learner:
			p.Warn(target(name), "is a learner")
		case front-st.RaftIndex > maxLag/10:
			p.Warn(target(name), "is %d entries behind: its followers would wait for it", front-st.RaftIndex)
		case measured.LeadsSlowly(name, g.plan.State.Leader) && !measured.Relieves(name, g.plan.State.Leader):
			p.Warn(target(name), "would be a slow leader: its WAL fsync and peer RTT add about %s to a write", checks.Seconds(measured.LeaderDelay(name)))
		default:
			p.OK(target(name), "is a voter, %d entries behind", front-st.RaftIndex)
		}
	}, g.withLeaderFacts(etcd.Status)...)
}
