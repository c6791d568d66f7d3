package remediate

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

// source demands that the member whose database is copied is the one of the plan,
// and that what it holds is not old.
func (g *gate) source(name string) *checks.Check {
	return guard("cure-source", fmt.Sprintf("the snapshot source responds and is at most %d entries behind", maxLag), func(p *checks.Pass) {
		as, gap := checks.All(p, etcd.Status)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		var front uint64
		for _, a := range as {
			front = max(front, a.Value.RaftIndex)
		}
		st, gap := checks.Of(p, etcd.Status, target(name))
		switch m, _ := g.plan.State.Member(name); {
		case gap != nil:
			p.Unknown(target(name), gap)
		case hex64(st.MemberID) != m.ID:
			p.Warn(target(name), "its address is served by member %s, not %s", hex64(st.MemberID), m.ID)
		case st.AppliedIndex != 0 && front > st.AppliedIndex+maxLag:
			p.Warn(target(name), "is %d entries behind: its data is stale", front-st.AppliedIndex)
		default:
			p.OK(target(name), "answers")
		}
	}, etcd.Status)
}

// backup demands a recent snapshot, if the operator does.
func (g *gate) backup() *checks.Check {
	return guard(snapshotID, "there is a recent snapshot, where one is required", func(p *checks.Pass) {
		o := g.plan.Options
		age := p.Now().Sub(o.SnapshotAt)
		switch {
		case o.RequireSnapshot == 0 && o.SnapshotAt.IsZero():
			p.OK(etcd.Cluster, "no snapshot is known here, and none is required")
		case o.RequireSnapshot == 0:
			p.OK(etcd.Cluster, "the last snapshot known here is %s old", checks.Span(age))
		case o.SnapshotAt.IsZero():
			p.Warn(etcd.Cluster, "no snapshot is known here, --require-snapshot is %s", o.RequireSnapshot)
		case age > time.Duration(o.RequireSnapshot):
			p.Warn(etcd.Cluster, "the last snapshot known here is %s old, --require-snapshot is %s", checks.Span(age), o.RequireSnapshot)
		default:
			p.OK(etcd.Cluster, "the last snapshot known here is %s old", checks.Span(age))
		}
	})
}

// alarms demands that none is raised, or NOSPACE alone. One that is not known
// here blocks, as CORRUPT does, whatever stands beside it.
func (g *gate) alarms(noSpace bool) *checks.Check {
	return guard("cure-alarms", "no blocking alarm is raised; CORRUPT and unknown alarms always block", func(p *checks.Pass) {
		a, gap := checks.One(p, etcd.RaisedAlarms)
		switch {
		case gap != nil:
			p.Unknown(etcd.Cluster, gap)
			return
		case a.Hidden:
			p.Unknown(etcd.Cluster, collectors.Gapf(collectors.Absent, "an alarm is raised, and only the first was reported").With(etcd.Remedy))
			return
		}
		for _, x := range a.Raised {
			if x.Type != etcd.NoSpace || !noSpace {
				p.Warn(etcd.Cluster, "%s is raised by %s", x.Type, x.Member)
				return
			}
		}
		p.OK(etcd.Cluster, "%s", checks.Count(len(a.Raised), "alarm"))
	}, etcd.RaisedAlarms)
}

// compacted demands that each member rejects a read before the revision.
func (g *gate) compacted(a Action) *checks.Check {
	want, err := strconv.ParseInt(a.Args[ArgRevision], 10, 64)
	fact := etcd.CompactedTo(want)
	return guard("cure-compacted", "every member has dropped the history up to the revision", func(p *checks.Pass) {
		if err != nil {
			p.Warn(etcd.Cluster, "%q is not a revision", a.Args[ArgRevision])
			return
		}
		as, gap := checks.All(p, fact)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		for _, x := range as {
			switch {
			case x.Gap != nil && g.excused(x.Target.Name):
				p.Info(x.Target, "does not answer, as when the plan was made")
			case x.Gap != nil:
				p.Unknown(x.Target, x.Gap)
			case !x.Value:
				p.Warn(x.Target, "still has history before revision %d", want)
			default:
				p.OK(x.Target, "is compacted to revision %d", want)
			}
		}
	}, fact)
}

// roomShare is below what share of its quota a database must be for NOSPACE to
// be taken back: above, it would come back at once. Source: etcd-defrag's
// --disalarm-threshold.
const roomShare = 0.9

const quotaHint = "state the quota with --quota-backend-bytes (etcd's default is 2147483648): " +
	"before 3.6.6 only metrics report it"

// roomy demands that every member has room again.
func (g *gate) roomy() *checks.Check {
	return guard("cure-room", fmt.Sprintf("every database is below %s of its quota", checks.Percent(roomShare)), func(p *checks.Pass) {
		as, gap := checks.All(p, etcd.DB)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		for _, a := range as {
			m, db := a.Target, a.Value
			db.Quota = cmp.Or(db.Quota, g.plan.Options.Quota)
			switch {
			case a.Gap != nil && g.excused(m.Name):
				p.Info(m, "does not answer, as when the plan was made")
			case a.Gap != nil:
				p.Unknown(m, a.Gap)
			case db.Quota == 0:
				p.Unknown(m, collectors.Gapf(collectors.Absent, "its quota is not known").With(quotaHint))
			case db.Quota > 0 && float64(db.Size) >= roomShare*float64(db.Quota):
				p.Warn(m, "still fills %s of its quota of %s: delete objects (events-prune works under NOSPACE) and make a new plan, or raise etcd's quota", checks.Percent(ratio(db.Size, db.Quota)), checks.Bytes(db.Quota))
			default:
				p.OK(m, "fills %s of its quota", checks.Percent(ratio(db.Size, db.Quota)))
			}
		}
	}, etcd.DB)
}

// disarmed demands that an alarm of a member is gone.
func (g *gate) disarmed(member, alarm string) *checks.Check {
	return guard("cure-disarmed", "the alarm is gone", func(p *checks.Pass) {
		a, gap := checks.One(p, etcd.RaisedAlarms)
		if gap != nil {
			p.Unknown(etcd.Cluster, gap)
			return
		}
		for _, x := range a.Raised {
			name := x.Member
			if m, ok := g.plan.State.Member(name); ok {
				name = m.ID
			}
			if x.Type == alarm && name == member {
				p.Warn(etcd.Cluster, "%s of %s is raised again", alarm, x.Member)
				return
			}
		}
		p.OK(etcd.Cluster, "%s of %s is not raised", alarm, member)
	}, etcd.RaisedAlarms)
}

const snapshotID checks.ID = "cure-snapshot"
