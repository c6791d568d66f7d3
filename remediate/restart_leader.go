package remediate

import (
	"fmt"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/edit"
)

// HandOver is the kind that takes a lease from who holds it and hangs.
const HandOver Kind = "lease.hand-over"

// The arguments of HandOver.
const (
	ArgHolder  = "holder"  // the identity of who holds the lease, and is to lose it
	ArgSeconds = "seconds" // for how long it is held for nobody; 0 frees it at once
)

// Nobody is the identity for which a lease is held until who had it has given up.
const Nobody = "ktriage_nobody"

// RestartLeader gives the lease of a scheduler or controller manager that hangs to
// one that stands by.
var RestartLeader = Recipe{
	ID:    edit.RestartLeader,
	Title: "move the Lease of a hung scheduler or controller manager to a standby",
	Doc: `Takes the Lease from a leader that does no work, if a healthy standby replica takes
part in the election. A leader is hung if it neither renews nor responds, or if it
renews while its queue makes no progress. In the second case there is no leader for
one lease duration, so that the old one exits first.`,
	Kube:   true,
	Window: 10 * time.Second,
	facts: func(Options, time.Time) []collectors.Any {
		return []collectors.Any{cluster.UID, cluster.Halted, leaderships}
	},
	plan: planRestartLeader,
}

func planRestartLeader(p *planner) error {
	for _, e := range elected {
		if !p.wanted("lease/" + string(e.Role)) {
			continue
		}
		switch l, gap := leaderships.Of(p.snap, e.Self()); {
		case gap != nil:
			p.unsure = true
			p.note("%s: whether its leader hangs is not known: %v", e.Role, gap)
		case l.how == works:
			p.note("%s is skipped: %s", l.lease.ID(), l.why)
		case l.lease.Strategy != "":
			return refusef("stop its container on its node, and the kubelet restarts it: "+p.stopContainer(e.Role),
				"%s hangs (%s), and the API server decides who leads (coordinated leader election, %s): it would give the lease back", l.holder(), l.why, l.lease.Strategy)
		case l.standby == "":
			return refusef("see ktriage doctor; stop its container on its node, and the kubelet restarts it: "+p.stopContainer(e.Role),
				"%s hangs (%s), and no standby replica is confirmed: %w", l.holder(), l.why, l.nobodyReady())
		default:
			p.handOver(l)
		}
	}
	if len(p.Steps) == 0 {
		p.note("no leader is proved to hang")
	}
	return nil
}

// handOver adds the step that takes the lease away.
func (p *planner) handOver(l leadership) {
	role, lease := l.elected.Role, l.lease
	s := Step{
		Action: Action{Kind: HandOver, Target: lease.Target(), Args: map[string]string{ArgHolder: lease.Holder, ArgSeconds: "0", ArgSaved: p.saved("lease", lease.Name)}},
		Why:    fmt.Sprintf("%s hangs: %s; %s", l.holder(), l.why, l.standby),
		Stall:  Duration(l.retry),
		Effect: fmt.Sprintf("the lease is free, and a standby replica takes it at its next try, within %s; until then there is no leader, which is no worse than a hung one", checks.Seconds(l.retry.Seconds())),
		Manual: fmt.Sprintf(`kubectl -n %s patch lease %s --type=merge -p '{"spec":{"holderIdentity":"","leaseDurationSeconds":1}}'`, lease.Namespace, lease.Name),
		Undo:   "not needed, any instance may lead; to fail over again, run on the new leader's node: " + p.stopContainer(role),
	}
	if l.how == idle {
		s.Action.Args[ArgSeconds] = strconv.Itoa(int(lease.Duration / time.Second))
		s.Stall = Duration((lease.Duration + 2*l.retry).Round(time.Second))
		s.Effect = fmt.Sprintf("ktriage blocks the lease for %s. The hung leader would reacquire a free lease, but exits within that time; then a standby replica takes it. There is no leader for about %s, which is no worse than a hung one",
			checks.Span(lease.Duration), s.Stall)
		s.Manual = fmt.Sprintf(`kubectl -n %s patch lease %s --type=merge -p '{"spec":{"holderIdentity":"nobody"}}'   # or on its node: %s`, lease.Namespace, lease.Name, p.stopContainer(role))
	} else if left := lease.Duration - lease.Age(l.look.At); left > 0 {
		p.note("%s: without this, a standby replica takes the lease when it has run out, in about %s", role, checks.Span(left+l.retry))
	}
	p.add(s)
	p.note("%s: the old leader exits at its renew deadline (%s), and the kubelet restarts it as a standby replica", role, checks.Span(l.deadline))
	p.note("%s: a frozen process notices only when it resumes, and may act on stale state until that deadline: "+
		"leader election has no fencing. The API server rejects conflicting updates and duplicate bindings, "+
		"but not duplicate creations", role)
}

// handGuards are the guards and clears of a step that hands a lease over.
func (g *gate) handGuards(a Action) (guards, clears []*checks.Check) {
	return []*checks.Check{g.sameCluster(), g.kubeHalt(), g.window(0), g.hangs(a)}, []*checks.Check{g.sameCluster(), g.taken(a)}
}

// ofLease returns what is known of the component whose lease an action is about.
func ofLease(p *checks.Pass, a Action) (leadership, *collectors.Gap) {
	as, gap := checks.All(p, leaderships)
	if gap != nil {
		return leadership{}, gap
	}
	for _, x := range as {
		if x.Gap == nil && x.Value.lease.Target().Is(a.Target) {
			return x.Value, nil
		}
		if x.Gap != nil {
			gap = x.Gap
		}
	}
	if gap == nil {
		gap = collectors.Gapf(collectors.Absent, "the lease no longer exists")
	}
	return leadership{}, gap
}

// hangs demands the proof once more, on the very lease that was planned for.
func (g *gate) hangs(a Action) *checks.Check {
	return guard("cure-leader-hangs", "the leader hangs, and a standby replica is ready", func(p *checks.Pass) {
		switch l, gap := ofLease(p, a); {
		case gap != nil:
			p.Unknown(a.Target, gap)
		case l.lease.Holder != a.Args[ArgHolder]:
			p.Warn(a.Target, "is held by %q, and was by %q when the plan was made", l.lease.Holder, a.Args[ArgHolder])
		case l.how == works:
			p.Warn(a.Target, "%s", l.why)
		case (l.how == idle) != (a.Args[ArgSeconds] != "0"):
			p.Warn(a.Target, "its holder's symptoms changed since the plan was made: %s", l.why)
		case l.lease.Strategy != "":
			p.Warn(a.Target, "is assigned by the API server (%s)", l.lease.Strategy)
		case l.standby == "":
			p.Warn(a.Target, "no standby replica is confirmed: %v", l.nobodyReady())
		default:
			p.OK(a.Target, "%s; %s", l.why, l.standby)
		}
	}, leaderships)
}

// taken demands that another holds the lease, renews it, and does not hang too.
func (g *gate) taken(a Action) *checks.Check {
	return guard("cure-leader-works", "a new leader renews the lease and makes progress", func(p *checks.Pass) {
		l, gap := ofLease(p, a)
		if gap != nil {
			p.Unknown(a.Target, gap)
			return
		}
		var before leases.Lease
		if l.look.Before != nil {
			before, _ = l.look.Before.Find(l.lease.Namespace, l.lease.Name)
		}
		switch {
		case l.lease.Holder == a.Args[ArgHolder]:
			p.Warn(a.Target, "is still held by %s", l.lease.Holder)
		case l.lease.Holder == "" || l.lease.Holder == Nobody:
			p.Warn(a.Target, "has no holder yet")
		case l.how != works:
			p.Warn(a.Target, "is held by %s, which hangs too: %s", l.lease.Holder, l.why)
		case before.Holder != l.lease.Holder || !l.lease.Renewed.After(before.Renewed):
			p.Warn(a.Target, "was taken by %s, which has not renewed it yet", l.lease.Holder)
		default:
			p.OK(a.Target, "is held by %s, which renews it: %s", l.lease.Holder, l.why).Mark(nowMark + l.lease.Holder)
		}
	}, leaderships)
}
