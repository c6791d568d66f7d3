package remediate

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/leases"
)

// inflight demands that no member is being defragmented, by us or another.
func (g *gate) inflight() *checks.Check {
	return guard("cure-defrag-inflight", "no member is being defragmented", func(p *checks.Pass) {
		reads, gap := checks.All(p, etcd.TimedReads)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		doubts, gap := checks.All(p, etcd.DefragDoubts)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		for _, r := range reads {
			i := slices.IndexFunc(doubts, func(a collectors.Answer[etcd.Defrag]) bool { return a.Target.Is(r.Target) })
			if i < 0 {
				p.OK(r.Target, "serves reads, so it is not being defragmented")
				continue
			}
			switch d := doubts[i]; {
			case d.Gap == nil && d.Value.Now:
				p.Warn(d.Target, "is being defragmented by someone")
			case d.Gap == nil && d.Value.Applying:
				p.Warn(d.Target, "applies a snapshot that it received: it was far behind")
			case d.Gap == nil:
				p.OK(d.Target, "is not being defragmented")
			case g.excused(d.Target.Name):
				p.Info(d.Target, "does not answer, as when the plan was made")
			case d.Gap.Reason == collectors.OutOfScope && r.Gap == nil && r.Value.SerializableGap == nil:
				p.Info(d.Target, "reads from its database, so that it is not being defragmented; the metric is not available")
			case d.Gap.Reason == collectors.OutOfScope:
				p.Unknown(d.Target, collectors.Gapf(collectors.Timeout, "does not serve reads"))
			default:
				p.Unknown(d.Target, d.Gap)
			}
		}
	}, etcd.TimedReads, etcd.DefragDoubts)
}

// role demands that the member does not lead, or that it may.
func (g *gate) role(name string, inPlace bool) *checks.Check {
	return guard("cure-role", "the member to be defragmented is not the leader, unless requested", func(p *checks.Pass) {
		st, gap := checks.Of(p, etcd.Status, target(name))
		switch {
		case gap != nil:
			p.Unknown(target(name), gap)
		case st.IsLeader() && !inPlace:
			p.Warn(target(name), "is the leader: all writes would block")
		case st.IsLeader():
			p.OK(target(name), "is the leader and will be defragmented anyway")
		default:
			p.OK(target(name), "follows")
		}
	}, etcd.Status)
}

// untouched demands that a member's file is as large as it was when the plan was made, or
// larger. Only a defragmentation makes it smaller, or the leader's file in its place.
func (g *gate) untouched(s Step) *checks.Check {
	name := s.Action.Target.Name
	return guard("cure-untouched", "no other run defragmented the member since the plan was made", func(p *checks.Pass) {
		st, gap := checks.Of(p, etcd.Status, target(name))
		switch {
		case gap != nil:
			p.Unknown(target(name), gap)
		case st.DBSize < s.Size && !g.begun[name]:
			p.Warn(target(name), "had a database of %s when the plan was made, and has one of %s: another run defragmented it; make a new plan", checks.Bytes(s.Size), checks.Bytes(st.DBSize))
		default:
			p.OK(target(name), "was not defragmented by another run since the plan was made")
		}
	}, etcd.Status)
}

// estimate demands that clients will not wait for longer than was allowed.
func (g *gate) estimate(name string, inPlace bool) *checks.Check {
	return guard("cure-stall", "clients will not wait for longer than allowed", func(p *checks.Pass) {
		st, gap := checks.Of(p, etcd.Status, target(name))
		if gap != nil {
			p.Unknown(target(name), gap)
			return
		}
		limit := g.plan.Options.MaxStall
		members, _ := checks.One(p, etcd.Members)
		held, _ := checks.One(p, leases.Leases) // cure-kubernetes reports a gap
		leaders := colocatedLeaders(members, held, name)
		if limit == 0 && (inPlace || len(leaders) > 0) && !g.plan.tolerates(rejectedWrites) {
			limit = DefaultMaxStall
		}
		d := g.stall(st)
		var v *checks.Verdict
		switch {
		case limit == 0:
			v = p.OK(target(name), "will block for about %s", about(d))
		case d > time.Duration(limit) && g.plan.Options.MaxStall == 0 && len(leaders) > 0:
			v = p.Warn(target(name), "would pause for about %s, past the %s renew deadline of %s on its node",
				about(d), limit, checks.List(leaders, 3))
		case d > time.Duration(limit):
			v = p.Warn(target(name), "would block for about %s, --max-stall is %s", about(d), limit)
		default:
			v = p.OK(target(name), "will block for about %s, of %s allowed", about(d), limit)
		}
		v.Number("size", float64(st.DBSize)).Number("inUse", float64(st.DBSizeInUse))
	}, etcd.Status, etcd.Members, leases.Leases)
}

func about(d time.Duration) string { return checks.Span(d.Round(time.Second)) }

// growth is the step by which a database file grows with the first write after
// it was rewritten: bbolt's AllocSize.
const growth = 16 << 20

// shrunk demands that a defragmentation gave space back, and that it still has:
// a member that fell far behind meanwhile gets the leader's whole file, free
// pages and all.
func (g *gate) shrunk(name string) *checks.Check {
	return guard(shrunkID, "the member's free pages were reclaimed", func(p *checks.Pass) {
		st, gap := checks.Of(p, etcd.Status, target(name))
		if gap != nil {
			p.Unknown(target(name), gap)
			return
		}
		before, free := g.before[name], float64(st.DBSize-st.DBSizeInUse)
		switch {
		case before > 0 && float64(st.DBSize) > before+growth:
			p.Warn(target(name), "is %s, and was %s before", checks.Bytes(st.DBSize), checks.Bytes(int64(before)))
		case float64(st.DBSize) > before*stillLarge && free > growth+float64(st.DBSize)/10:
			p.Warn(target(name), "is %s, of which %s are free pages: the space did not stay reclaimed", checks.Bytes(st.DBSize), checks.Bytes(int64(free)))
		default:
			p.OK(target(name), "is %s, of which %s are in use", checks.Bytes(st.DBSize), checks.Bytes(st.DBSizeInUse)).
				Number("size", float64(st.DBSize)).Number("inUse", float64(st.DBSizeInUse))
		}
	}, etcd.Status)
}

const (
	shrunkID = "cure-shrunk"
	// stillLarge is above what share of its former size a database that is
	// mostly free pages has not been rewritten: writes and compactions right
	// after leave free pages, too.
	stillLarge = 0.9
)
