package remediate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/edit"
)

// The guards of a membership change that depend on its earlier steps.
const (
	removedID  = "cure-removed"
	learnerID  = "cure-learner"
	caughtUpID = "cure-caught-up"
	stoppedID  = "cure-stopped"
	emptyID    = "cure-empty"
)

// membershipGuards returns the guards and the clears of a step of a plan with a Subject.
// Only steps up to the removal heed --window: past it, finishing is safer than stopping.
func (g *gate) membershipGuards(a Action) (guards, clears []*checks.Check) {
	noSpace := g.plan.tolerates(noSpaceAlarm)
	clears = []*checks.Check{g.survivors()}
	guards = join(clears, g.invariants(a.Kind), g.halt())
	if g.plan.Recipe == edit.ReplaceMember && a.Kind != PromoteLearner {
		guards = join(guards, g.node())
	}
	switch a.Kind {
	case Snapshot:
		return slices.Concat(join(guards, g.source(a.Target.Name)), g.roomForSnapshot(a)), clears
	case MoveLeader:
		return join(guards, g.window(0), g.fit(a.Args[ArgTo])), join(clears, g.follows())
	case StopMember:
		if len(g.plan.Survivors()) > 1 { // a copy of a corrupt leader would outvote the sound member
			guards = join(guards, g.consistent(false))
		}
		return join(guards, g.window(0), g.follows(), g.space(), g.faulty()), join(clears, g.stopped())
	case RemoveMember:
		if g.plan.Recipe == edit.ReplaceMember {
			return join(guards, g.follows(), g.stopped()), join(clears, g.removed())
		}
		return join(guards, g.window(0), g.follows(), g.gone()), join(clears, g.removed())
	case DisarmCorrupt:
		return join(guards, g.removed(), g.consistent(false)), join(clears, g.alarms(noSpace))
	case MoveData:
		return join(guards, g.removed(), g.stopped()), join(clears, g.empty())
	case AddLearner:
		return join(guards, g.alarms(noSpace), g.removed(), g.stopped(), g.empty()), join(clears, g.added())
	case StartMember:
		return join(guards, g.added(), g.empty()), join(clears, g.caughtUp())
	case PromoteLearner:
		return join(guards, g.alarms(noSpace), g.caughtUp()), join(clears, g.votes(), g.alarms(noSpace), g.consistent(true))
	}
	return nil, nil
}

// survivors demands that the other members are those of the plan, and a working quorum by themselves.
func (g *gate) survivors() *checks.Check {
	return guard("cure-survivors", "the other members match the plan, are healthy and have quorum", func(p *checks.Pass) {
		m, gap := g.memberList(p)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		var healthy []etcd.State
		for _, x := range m.Members {
			planned, _ := g.plan.State.Member(x.Name)
			st, gap := checks.Of(p, etcd.Status, x.Target())
			reads, readGap := checks.Of(p, etcd.TimedReads, x.Target())
			switch gap = cmp.Or(gap, readGap, reads.LinearizableGap); {
			case g.plan.Subject.Is(x.PeerURLs):
			case planned.ID != hex64(x.ID):
				p.Warn(x.Target(), "is not a member of the plan")
			case x.Learner, gap != nil && g.excused(x.Name):
			case gap != nil:
				p.Unknown(x.Target(), gap)
			case st.MemberID != x.ID:
				p.Warn(x.Target(), "its address is served by member %s, not %s", hex64(st.MemberID), planned.ID)
			case st.Leader == 0 || len(healthy) > 0 && st.Leader != healthy[0].Leader:
				p.Warn(x.Target(), "has no leader, or another one than its peers: an election is in progress")
			default:
				healthy = append(healthy, st)
			}
		}
		for _, planned := range g.plan.State.Members {
			listed := slices.ContainsFunc(m.Members, func(x etcd.Member) bool { return hex64(x.ID) == planned.ID })
			if !listed && !g.plan.isSubject(planned) {
				p.Warn(target(planned.Name), "is no longer a member")
			}
		}
		// After a cluster of one has grown to two, the survivor alone is no quorum.
		if need := min(m.Quorum(), len(g.plan.Survivors())); len(healthy) < need {
			p.Warn(etcd.Cluster, "%d other voting members must serve linearizable reads, and %d do", need, len(healthy))
		} else {
			p.OK(etcd.Cluster, "linearizable reads succeed on %s", checks.Count(len(healthy), "other voting member"))
		}
	}, etcd.Members, etcd.Status, etcd.TimedReads)
}

// memberList returns etcd's own member list, if it is that of the plan's cluster.
func (g *gate) memberList(p *checks.Pass) (etcd.Membership, *collectors.Gap) {
	switch m, gap := checks.One(p, etcd.Members); {
	case gap != nil || !m.Listed:
		return m, cmp.Or(gap, m.Why)
	case m.Split != nil:
		return m, collectors.Gapf(collectors.Malformed, "split brain: %s", m.Split)
	case hex64(m.ID) != g.plan.State.ClusterID:
		return m, collectors.Gapf(collectors.Malformed, "this is cluster %x, the plan is for %s", m.ID, g.plan.State.ClusterID)
	default:
		return m, nil
	}
}

// A subjectState is the member that has the subject's peer URL now.
type subjectState struct {
	etcd.Member // zero if there is none
	target      collectors.Target
	original    bool // it has the ID that it had at planning
	responds    bool
	status      etcd.State
	survivor    etcd.State // for comparison
}

func (g *gate) subjectGuard(id checks.ID, title string, run func(*checks.Pass, subjectState), needs ...collectors.Any) *checks.Check {
	return guard(id, title, func(p *checks.Pass) {
		s := subjectState{target: target(g.plan.Subject.Name)}
		m, gap := g.memberList(p)
		if gap != nil {
			p.Unknown(s.target, gap)
			return
		}
		s.Member, _ = g.plan.Subject.in(m)
		s.original = s.Listed && hex64(s.ID) == g.plan.Subject.ID
		for _, x := range m.Members {
			switch st, gap := checks.Of(p, etcd.Status, x.Target()); {
			case gap != nil || st.MemberID != x.ID:
			case x.ID == s.ID:
				s.status, s.responds = st, true
			case st.RaftIndex >= s.survivor.RaftIndex:
				s.survivor = st
			}
		}
		run(p, s)
	}, append(needs, etcd.Members, etcd.Status)...)
}

func (g *gate) follows() *checks.Check {
	return g.subjectGuard(leaderID, "another member is the leader", func(p *checks.Pass, s subjectState) {
		if s.survivor.Leader == 0 || s.survivor.Leader == s.ID {
			p.Warn(s.target, "is the leader according to its peers, or they have none")
		} else {
			p.OK(s.target, "is not the leader")
		}
	})
}

func (g *gate) removed() *checks.Check {
	return g.subjectGuard(removedID, "the old member is not in the member list", func(p *checks.Pass, s subjectState) {
		if s.original || s.Listed && g.plan.Recipe == edit.ReplaceMember && (s.Started || !s.Learner) {
			p.Warn(s.target, "is in the member list as %x", s.ID)
		} else {
			p.OK(s.target, "was removed")
		}
	})
}

func (g *gate) added() *checks.Check {
	return g.subjectGuard(learnerID, "the new member is in the member list", func(p *checks.Pass, s subjectState) {
		if !s.Listed || s.original {
			p.Warn(s.target, "has not been added")
		} else {
			p.OK(s.target, "was added as %x", s.ID)
		}
	})
}

func (g *gate) caughtUp() *checks.Check {
	return g.subjectGuard(caughtUpID, "the new member runs and has caught up", func(p *checks.Pass, s subjectState) {
		switch node, gap := checks.One(p, staticetcd.LocalNode); {
		case !s.responds && gap == nil && len(node.Obstacles) > 0:
			p.Warn(s.target, "cannot start: %s", strings.Join(node.Obstacles, "; "))
		case !s.responds && gap == nil && !node.Running && !node.HasState:
			// A kubelet that started while its API server was down keeps the old pod's sandbox.
			p.Warn(s.target, "has not been started by the kubelet; if that lasts 30 seconds, run in another terminal: systemctl restart kubelet")
		case !s.responds && gap == nil && !node.Running:
			p.Warn(s.target, "has exited: ktriage doctor --node shows why")
		case !s.responds || s.status.Leader == 0:
			p.Warn(s.target, "has not joined: it is still receiving the database, or ktriage doctor --node shows why")
		case s.survivor.RaftIndex > s.status.AppliedIndex+maxLag:
			p.Warn(s.target, "is %d entries behind", s.survivor.RaftIndex-s.status.AppliedIndex)
		default:
			p.OK(s.target, "has caught up")
		}
	}, staticetcd.LocalNode)
}

func (g *gate) votes() *checks.Check {
	return g.subjectGuard("cure-voting", "the new member votes and serves reads", func(p *checks.Pass, s subjectState) {
		switch reads, gap := checks.Of(p, etcd.TimedReads, s.Target()); {
		case !s.responds || s.Learner:
			p.Warn(s.target, "is not a responding voting member")
		case gap != nil || reads.LinearizableGap != nil:
			p.Unknown(s.target, cmp.Or(gap, reads.LinearizableGap))
		default:
			p.OK(s.target, "votes and serves linearizable reads")
		}
	}, etcd.TimedReads)
}

func (g *gate) consistent(withSubject bool) *checks.Check {
	return g.subjectGuard("cure-consistent", "the members have equal KV hashes", func(p *checks.Pass, s subjectState) {
		c, _ := checks.One(p, dataConsistency) // its only gap is the member list's
		if !withSubject {
			c = c.without(s.ID)
		}
		switch agree, gap := c.agrees(); {
		case gap != nil:
			p.Unknown(etcd.Cluster, gap)
		case !agree || len(c.voters) < 2:
			p.Warn(etcd.Cluster, "has no quorum of members with equal KV hashes")
		default:
			p.OK(etcd.Cluster, "%d members have equal KV hashes", len(c.voters))
		}
	}, dataConsistency)
}
