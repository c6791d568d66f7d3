package leases

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
)

// NoLeaderNeeds are the facts that NoLeader reads.
func NoLeaderNeeds(e *leases.Elected) []collectors.Any {
	return []collectors.Any{leases.Leases, e.Claims, e.Instances}
}

// HolderKey is the attribute with the host name of a process that has taken a component's lease. In a pod, that is the pod's name.
const HolderKey condition.Key = "lease-holder"

// NoLeader judges whether somebody leads a component: by its lease, and where
// that is not known by what the instances say of themselves.
func NoLeader(p *checks.Pass, e *leases.Elected) {
	el := lookAtLease(p, e)
	if electionOff(p, e) {
		p.Nothing(e.Self(), "runs without leader election")
		return
	}
	votes := poll(p, e)
	if !el.found {
		byClaims(p, e, el, votes)
		return
	}
	if why, ok := orphaned(p, e, el, votes); ok {
		reportOrphaned(p, e, el, why)
		return
	}
	if taken(p, e, el, votes) {
		p.Warn(e.Self(), "lease %s is held by another process, %s", el.lease.ID(), el.lease.Holder).
			Note(checks.NoteReason, "ktriage asked %s, and found none that claims leadership", checks.Count(votes.asked, "replica")).
			Saw(leases.Leases, "holder", el.lease.Holder, "", "").Observes(condition.LeaseTaken).With(HolderKey, el.lease.Host()).
			OnlyRemedy(checks.Remedy{
				Title:   "identify the lease's holder; a second scheduler or controller manager needs its own lease name",
				Command: "kubectl -n kube-system get lease {component} -o yaml --show-managed-fields",
				Risk:    checks.ReadOnly,
			})
		return
	}
	age := el.lease.Age(el.held.At)
	var v *checks.Verdict
	switch stand(el.lease, el.held.At) {
	case undated:
		p.Unknown(e.Self(), collectors.Gapf(collectors.Absent, "lease %s has neither a renew time nor a duration", el.lease.ID()))
		return
	case released:
		v = p.OK(e.Self(), "the lease was released %s ago and is free for a candidate", ago(age))
	case silent:
		v = silence(p, e.Self(), el, votes)
	case lapsed:
		v = p.Warn(e.Self(), "there is no leader yet, as %s", lastOf(el))
		if _, ok := restarted(p, el.lease); ok {
			v.Status = checks.Info
			v.Note(checks.NoteReason, "the holder has restarted and can reacquire the lease once it expires")
		}
	case lost:
		if len(votes.leaders) > 0 {
			// It may lead, with a clock that runs behind, or hang. It is alive.
			v = p.Warn(e.Self(), "%s claims leadership, but %s", checks.List(votes.leaders, 3), lastOf(el))
		} else if waited, ok := waitedFor(p, el.lease, el.held.At); ok {
			v = p.Info(e.Self(), "there is no leader yet, as %s", lastOf(el)).
				Note(checks.NoteReason, "all replicas restarted, the first %s ago, and are waiting for the lease to expire", ago(waited))
		} else {
			v = p.Critical(e.Self(), "there is no leader, as %s", lastOf(el))
		}
	default:
		v = p.OK(e.Self(), "%s is the leader and renewed its lease %s ago", el.lease.Host(), ago(age))
	}
	v.SawAmount(leases.Leases, "renewed", checks.SpanOf(age).As("%s ago", ago(age)), ageOf(el.lease.Duration), leaseSource).
		Number("age", age.Seconds())
	if votes.asked > 0 {
		v.Record(e.Claims, votes.leaderCount())
	}
}

// taken reports whether a lease is being renewed, or is a long one that no replica holds, although every replica stood by
// in both samples. One that was acquired after the last sample does not count.
func taken(p *checks.Pass, e *leases.Elected, el election, v votes) bool {
	_, restarting := restarted(p, el.lease)
	_, stranger := strangers(p, el.lease)
	age := el.lease.Age(el.held.At)
	held := age < usual/3 || stranger && age > usual && el.fresh()
	return allStandBy(p, e, v) && !restarting && el.lease.Holder != "" && held && el.held.At.Sub(el.lease.Acquired).Abs() > usual/3
}

// allStandBy reports whether the replicas are known, and each said in both samples that it does not lead.
func allStandBy(p *checks.Pass, e *leases.Elected, v votes) bool {
	replicas, _ := checks.All(p, e.Instances)
	for _, a := range replicas {
		if a.Gap != nil || a.Value.Loose || a.Value.MadeUp || a.Value.Pod == "" {
			return false // without pods, as on EKS, the leader may be a replica that was not scraped
		}
	}
	return v.asked > 0 && v.asked == len(replicas) && v.asked == v.answered && v.electing == v.asked && v.never
}

// silence judges a lease that is not renewed and may not be taken for long yet.
func silence(p *checks.Pass, t collectors.Target, el election, v votes) *checks.Verdict {
	last := fmt.Sprintf("%s (lease duration %s)", lastOf(el), ago(el.lease.Duration))
	if len(v.leaders) > 0 {
		return p.Warn(t, "%s claims leadership, but %s", checks.List(v.leaders, 3), last)
	}
	if run, ok := strangers(p, el.lease); ok {
		// Without the replicas' own word that they stand by, the holder is not proven gone, so nothing offers to clear the Lease.
		return p.Critical(t, "there is no leader, as %s", last).
			WithEffect("the running replicas (%s) cannot acquire the lease until it expires", checks.List(run, 3))
	}
	if v.asked > 0 && v.asked == v.answered && v.electing == v.asked && v.never {
		return p.Critical(t, "there is no leader, according to %s", checks.Count(v.asked, "instance")).
			Note(checks.NoteReason, "%s", last)
	}
	return p.Warn(t, "there may be no leader, as %s", last)
}

// byClaims judges where there is no lease to go by.
func byClaims(p *checks.Pass, e *leases.Elected, el election, v votes) {
	why := el.gap
	if why == nil {
		why = collectors.Gapf(collectors.Absent, "lease %s does not exist", e.Role)
	}
	switch {
	case len(v.leaders) > 0:
		p.OK(e.Self(), "%s reports that it is the leader; lease: %s", checks.List(v.leaders, 3), why.Reason).
			Record(e.Claims, v.leaderCount())
	case v.gap != nil && v.gap.Reason == collectors.OutOfScope:
		p.Unknown(e.Self(), v.gap)
	case v.asked > 0 && v.asked == v.answered && v.electing == 0 && el.gap == nil:
		p.Nothing(e.Self(), "runs without leader election")
	case v.asked > 0 && v.asked == v.answered && v.electing == v.asked && v.never:
		s := checks.Warning // a candidate may be taking over
		if el.gap == nil {
			s = checks.Critical // no candidate was able to make a lease
		}
		p.Judge(e.Self(), s, "there is no leader, as none of %s claimed leadership throughout the run", checks.Count(v.asked, "instance")).
			Note(checks.NoteCaveat, "the Lease could not be read (%s)", why.Reason).
			Record(e.Claims, v.leaderCount())
	default:
		p.Unknown(e.Self(), why)
	}
}

func lastOf(el election) string {
	age := ago(el.lease.Age(el.held.At))
	if el.lease.Holder == "" {
		return fmt.Sprintf("the lease was released %s ago and not acquired", age)
	}
	return fmt.Sprintf("the leader lease was last renewed %s ago, by %s", age, el.lease.Host())
}

// votes is what the instances say of themselves.
type votes struct {
	asked, answered, electing int
	leaders                   []string // by the last look
	never                     bool     // none led at either of two looks
	gap                       *collectors.Gap
}

func (v votes) leaderCount() checks.Measurement {
	return checks.Measurement{Field: "take themselves for the leader", Value: checks.CountOf(len(v.leaders)), Limit: checks.CountOf(1), Floor: true}
}

func poll(p *checks.Pass, e *leases.Elected) votes {
	as, gap := checks.All(p, e.Claims)
	v := votes{gap: gap, asked: len(as), never: true}
	for _, a := range as {
		if a.Gap != nil {
			continue
		}
		v.answered++
		if a.Value.Elects {
			v.electing++
		}
		if a.Value.Leads {
			v.leaders = append(v.leaders, a.Target.Name)
		}
		v.never = v.never && !a.Value.Leads && !a.Value.Led && a.Value.Looks == 2
	}
	return v
}

// electionOff reports whether all instances of a component are told not to
// elect a leader. A lease is then left from when they did.
func electionOff(p *checks.Pass, e *leases.Elected) bool {
	is, gap := checks.All(p, e.Instances)
	if gap != nil || len(is) == 0 {
		return false
	}
	for _, i := range is {
		if i.Gap != nil || i.Value.Flag("leader-elect", "true") != "false" {
			return false
		}
	}
	return true
}
