package leases

import (
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed expired.md
var expiredDoc string

// Expired looks for leader-election leases that nobody renews.
var Expired = &checks.Check{
	ID:        "lease-expired",
	Component: collectors.Leases,
	Title:     "every leader-election lease is renewed by its holder",
	Doc:       expiredDoc,
	Observes:  condition.LeaseNotRenewed,
	Needs:     []collectors.Any{leases.Leases, scheduler.Elected.Instances, controllers.Elected.Instances, leases.Where},
	Remedies: []checks.Remedy{
		{
			Title:   "show the lease's holder and renew time",
			Command: "kubectl -n {ns} get lease {obj} -o yaml",
			Risk:    checks.ReadOnly,
		},
		{Title: "find out from the logs why renewals stopped", Command: "{logs {component}}", Risk: checks.ReadOnly},
		{
			Title:   "read the log of the holder's pod",
			Command: "kubectl -n {holder-ns} logs {holder} --all-containers --tail=50",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "delete the lease; if its holder still runs, two replicas may then lead",
			Command: "kubectl -n {ns} delete lease {obj}",
			Risk:    checks.Dangerous,
			If:      "the holder is no longer running",
			Effect:  effect.Unrelated,
		},
	},
	Run: expired,
}

// abandoned is when the lease of an operator counts as left behind rather than
// lost: who was uninstalled does not delete it.
const abandoned = time.Hour

// repairLock is the Lease that ktriage holds during a fix. It elects no leader.
const repairLock = "kube-system/ktriage"

func expired(p *checks.Pass) {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		p.Unknown(leases.All, gap)
		return
	}
	homes, _ := checks.One(p, leases.Where) // only adds to what is said
	for _, l := range h.Leases {
		if l.ID() == repairLock && l.Holder != "" && !l.Fresh(h.At) {
			p.Info(l.Target(), "a ktriage fix run by %s was interrupted %s ago", l.Holder, ago(l.Age(h.At))).About(subjectOf(l)).
				Note(checks.NoteReason, "its lock has expired, and ktriage apply PLAN --resume continues it")
			continue
		}
		j := weighHolder(p, l, homes.Of(l), h.At)
		if j.status == checks.OutOfScope {
			p.Nothing(l.Target(), "%s", j.cause)
			continue
		}
		age := max(0, l.Age(h.At))
		v := p.Judge(l.Target(), j.status, "%s", j.cause).About(subjectOf(l)).WithEffect("%s", j.effect).Note(checks.NoteReason, "%s", j.reason).
			SawAmount(leases.Leases, "renewed", checks.SpanOf(age).As("%s ago", ago(age)), checks.SpanOf(l.Duration).As("%s", l.Duration), leaseSource).
			Saw(leases.Leases, "holder", l.Holder, "", "").
			Number("age", age.Seconds()).Number("duration", l.Duration.Seconds()).With(condition.Holder, l.Host())
		timeline.Since(v, h.At.Add(-age))
		if l.Core() {
			v.Mark("core").With(condition.Component, l.Name)
		} else if j.status.Bad() && othersRenewed(h, l) {
			v.Flag(condition.OthersRenewed)
		}
	}
	if len(h.Leases) == 0 {
		p.Nothing(leases.All, "no leader election leases in this cluster")
	}
}

// othersRenewed reports whether another lease is valid, and was renewed after l had expired.
func othersRenewed(h leases.Held, l leases.Lease) bool {
	return slices.ContainsFunc(h.Leases, func(other leases.Lease) bool {
		return other.Fresh(h.At) && other.Age(h.At) < min(usual, l.Age(h.At)-l.Duration)
	})
}

// A leaseVerdict is a finding that has not been reported yet, so that knowledge of the holder can replace it.
type leaseVerdict struct {
	status                checks.Status
	cause, effect, reason string
}

func newLeaseVerdict(s checks.Status, format string, a ...any) leaseVerdict {
	return leaseVerdict{status: s, cause: fmt.Sprintf(format, a...)}
}

func (j leaseVerdict) withEffect(effect string) leaseVerdict {
	j.effect = effect
	return j
}

// weighHolder judges a lease by its times, and then by the pods of its holder and of the other candidates.
func weighHolder(p *checks.Pass, l leases.Lease, home leases.Home, at time.Time) leaseVerdict {
	j := judgeLease(l, at)
	if stand(l, at) == lost && l.Holder != "" && home.Works {
		j.reason = fmt.Sprintf("the holder's pod %s is Ready, so the holder is hung or cannot write", home.Pod)
	}
	if l.Leftover(at) && home.Pod == "" {
		j = newLeaseVerdict(checks.Info, "the lease is abandoned, as it was not renewed for %s and its holder has no pod", ago(l.Age(at)))
	}
	if j.status.Bad() && leftBehind(p, l) {
		j = newLeaseVerdict(checks.OutOfScope, "leftover lease: the component runs with --leader-elect=false")
	}
	if i, ok := restarted(p, l); ok && j.status == checks.Warning {
		// A candidate takes it in a moment, or nobody leads then.
		j = newLeaseVerdict(checks.Info, "holder %s restarted %s ago", l.Host(), ago(max(0, at.Sub(i.Started))))
		j.effect = fmt.Sprintf("the %s lease can be acquired once it expires", ago(l.Duration))
	}
	if running, ok := strangers(p, l); ok && stand(l, at) == silent {
		j.status, j.effect = checks.Critical, l.Name+" has no leader"
		j.reason = fmt.Sprintf("the holder is not among the running replicas (%s)", checks.List(running, 3))
	}
	if d, ok := waitedFor(p, l, at); ok && j.status == checks.Critical && stand(l, at) == lost {
		j = newLeaseVerdict(checks.Info, "%s has not renewed it for %s", l.Host(), ago(l.Age(at)))
		j.reason = fmt.Sprintf("all replicas restarted, the first %s ago, and are waiting for the %s lease to expire", ago(d), ago(l.Duration))
	}
	return j
}

// leftBehind reports whether the lease is of a component that no longer elects.
func leftBehind(p *checks.Pass, l leases.Lease) bool {
	for _, e := range []*leases.Elected{scheduler.Elected, controllers.Elected} {
		if l.Core() && l.Name == string(e.Role) {
			return electionOff(p, e)
		}
	}
	return false
}

func judgeLease(l leases.Lease, at time.Time) leaseVerdict {
	age := ago(l.Age(at))
	who := l.Host()
	expiry := fmt.Sprintf("expired because %s has not renewed it for %s (lease duration %s)", who, age, ago(l.Duration))
	switch stand(l, at) {
	case undated:
		if l.Holder == "" {
			return newLeaseVerdict(checks.OutOfScope, "has no expiry and no holder")
		}
		return newLeaseVerdict(checks.OutOfScope, "has no expiry; held by %s", who)
	case held:
		return newLeaseVerdict(checks.OK, "held by %s, renewed %s ago (lease %s)", who, age, ago(l.Duration))
	case silent:
		return newLeaseVerdict(checks.Warning, "%s has not renewed it for %s, and its duration of %s blocks other candidates", who, age, ago(l.Duration))
	case late:
		s := checks.Warning
		if !l.Core() {
			s = checks.Info // its own deadline is not known, and only the operator's own work waits
		}
		return newLeaseVerdict(s, "%s holds it but has not renewed it for %s (lease duration %s)", who, age, ago(l.Duration)).
			withEffect(who + " is about to lose the lease")
	case released:
		return newLeaseVerdict(checks.OK, "released %s ago, free for a candidate", age)
	case lapsed:
		s := checks.Warning
		if !l.Core() {
			s = checks.Info
		}
		if l.Holder == "" {
			return newLeaseVerdict(s, "released %s ago and not yet acquired", age)
		}
		return newLeaseVerdict(s, "%s", expiry).withEffect("no other candidate has acquired the lease yet")
	}
	noLeader := l.Name + " has no leader"
	switch {
	case l.Core() && l.Holder == "":
		return newLeaseVerdict(checks.Critical, "it was released %s ago, and no replica has acquired it", age).withEffect(noLeader)
	case l.Core():
		return newLeaseVerdict(checks.Critical, "%s", expiry).withEffect(noLeader)
	case l.Holder == "":
		return newLeaseVerdict(checks.Info, "it was released %s ago, and no replica has acquired it", age)
	case l.Age(at) > abandoned:
		return newLeaseVerdict(checks.Info, "the lease is abandoned, as %s has not renewed it for %s (lease duration %s)", who, age, ago(l.Duration))
	}
	return newLeaseVerdict(checks.Warning, "%s", expiry).withEffect(noLeader)
}
