package leases

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/model/timeline"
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
			Title:   "delete the lease; otherwise two replicas may lead",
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

// remediationLock is the Lease that ktriage holds during a fix. It elects no leader.
const remediationLock = "kube-system/ktriage"

func expired(p *checks.Pass) {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		p.Unknown(leases.All, gap)
		return
	}
	homes, _ := checks.One(p, leases.Where) // only adds to what is said
	for _, l := range h.Leases {
		if l.ID() == remediationLock && l.Holder != "" && !l.Fresh(h.At) {
			p.Info(l.Target(), "a ktriage fix run by %s was interrupted %s ago; its lock has expired, and "+
				"ktriage apply PLAN --resume continues it", l.Holder, ago(l.Age(h.At)))
			continue
		}
		s, words := judgeLease(l, h.At)
		if home := homes.Of(l); stand(l, h.At) == lost && l.Holder != "" && home.Works {
			words += fmt.Sprintf("; its pod %s is Ready, so it is hung or cannot write", home.Pod)
		}
		if l.Leftover(h.At) && homes.Of(l).Pod == "" {
			s, words = checks.Info, fmt.Sprintf("abandoned: not renewed for %s, and its holder has no pod", ago(l.Age(h.At)))
		}
		if s.Bad() && leftBehind(p, l) {
			s, words = checks.OutOfScope, "leftover lease: the component runs with --leader-elect=false"
		}
		if i, ok := restarted(p, l); ok && s == checks.Warning {
			s = checks.Info // a candidate takes it in a moment, or nobody leads then
			words = fmt.Sprintf("holder %s restarted %s ago; the lease can be acquired once it expires (duration %s)", l.Host(), ago(max(0, h.At.Sub(i.Started))), ago(l.Duration))
		}
		if run, ok := strangers(p, l); ok && stand(l, h.At) == silent {
			s = checks.Critical
			words = fmt.Sprintf("%s; the holder is not among the running replicas (%s), so %s has no leader", words, checks.List(run, 3), l.Name)
		}
		if d, ok := waitedFor(p, l, h.At); ok && s == checks.Critical && stand(l, h.At) == lost {
			s = checks.Info
			words = fmt.Sprintf("%s has not renewed it for %s; all replicas restarted, the first %s ago, and are waiting for it to expire (%s)", l.Host(), ago(l.Age(h.At)), ago(d), ago(l.Duration))
		}
		if s == checks.OutOfScope {
			p.Nothing(l.Target(), "%s", words)
			continue
		}
		age := max(0, l.Age(h.At))
		v := p.Judge(l.Target(), s, "%s", words).
			Saw(leases.Leases, "renewed", ago(age)+" ago", l.Duration.String(), leaseSource).
			Saw(leases.Leases, "holder", l.Holder, "", "").
			Number("age", age.Seconds()).Number("duration", l.Duration.Seconds()).With(condition.Holder, l.Host())
		timeline.Since(v, h.At.Add(-age))
		if l.Core() {
			v.Mark("core").With(condition.Component, l.Name)
		}
	}
	if len(h.Leases) == 0 {
		p.Nothing(leases.All, "no leader election leases in this cluster")
	}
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

func judgeLease(l leases.Lease, at time.Time) (checks.Status, string) {
	age := ago(l.Age(at))
	who := l.Host()
	switch stand(l, at) {
	case undated:
		if l.Holder == "" {
			return checks.OutOfScope, "has no expiry and no holder"
		}
		return checks.OutOfScope, fmt.Sprintf("has no expiry; held by %s", who)
	case held:
		return checks.OK, fmt.Sprintf("held by %s, renewed %s ago (lease %s)", who, age, ago(l.Duration))
	case silent:
		return checks.Warning, fmt.Sprintf("%s has not renewed it for %s, and its duration of %s blocks other candidates", who, age, ago(l.Duration))
	case late:
		s := checks.Warning
		if !l.Core() {
			s = checks.Info // its own deadline is not known, and only the operator's own work waits
		}
		return s, fmt.Sprintf("%s holds it but has not renewed for %s (lease %s); it is about to lose it", who, age, ago(l.Duration))
	case released:
		return checks.OK, fmt.Sprintf("released %s ago, free for a candidate", age)
	case lapsed:
		s := checks.Warning
		if !l.Core() {
			s = checks.Info
		}
		if l.Holder == "" {
			return s, fmt.Sprintf("released %s ago and not yet acquired", age)
		}
		return s, fmt.Sprintf("lease expired: %s has not renewed it for %s (duration %s); not yet acquired by another", who, age, ago(l.Duration))
	}
	what := fmt.Sprintf("lease expired: %s has not renewed it for %s (duration %s); %s has no leader", who, age, ago(l.Duration), l.Name)
	if l.Holder == "" {
		what = fmt.Sprintf("released %s ago and not acquired; %s has no leader", age, l.Name)
	}
	switch {
	case l.Core():
		return checks.Critical, what
	case l.Holder == "":
		return checks.Info, fmt.Sprintf("released %s ago and not acquired", age)
	case l.Age(at) > abandoned:
		return checks.Info, fmt.Sprintf("abandoned: %s has not renewed it for %s (lease %s)", who, age, ago(l.Duration))
	}
	return checks.Warning, what
}
