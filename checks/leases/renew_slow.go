package leases

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed renew_slow.md
var renewSlowDoc string

// RenewSlow looks for leaders that have trouble renewing their lease.
var RenewSlow = &checks.Check{
	ID:        "lease-renew-slow",
	Component: collectors.Leases,
	Title:     "the control plane's leaders renew their leases every few seconds",
	Doc:       renewSlowDoc,
	Observes:  condition.LeaseRenewalSlow,
	Needs:     []collectors.Any{leases.Leases, scheduler.Elected.Instances, controllers.Elected.Instances},
	Remedies: []checks.Remedy{
		{
			Title: "sample the renew time for 10s",
			Command: "for i in 1 2 3 4 5; do kubectl -n {ns} get lease {obj} -o jsonpath='{.spec.renewTime} " +
				`{.spec.holderIdentity}{"\n"}'; sleep 2; done`,
			Risk: checks.ReadOnly,
		},
		{
			Title:   "search the logs for lease renewal errors",
			Command: "{logs {component}} | grep -iE 'lease|leader'",
			Risk:    checks.ReadOnly,
		},
	},
	Run: renewSlow,
}

// slowShare of the lease's duration without a renewal means that renewals fail
// or hang: one is due every 2 s of a lease of 15 s, and takes 10 ms. 5 s is
// also the timeout of a single attempt to renew.
// Source: component-base, config/v1alpha1/defaults.go; client-go,
// tools/leaderelection/resourcelock, which halves the renew deadline of 10 s.
const slowShare = 1.0 / 3

func renewSlow(p *checks.Pass) {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		p.Unknown(leases.All, gap)
		return
	}
	some := false
	for _, l := range h.Leases {
		if !l.Core() || !l.Fresh(h.At) {
			continue // who does not hold a lease does not renew it: lease-expired
		}
		some = true
		// The longest wait that was seen. Between the looks there may have been
		// longer ones that ended.
		wait, seen := l.Age(h.At), h.At
		if h.Before != nil {
			if b, ok := h.Before.Find(l.Namespace, l.Name); ok && b.Holder == l.Holder && b.Age(h.Before.At) > wait {
				wait, seen = b.Age(h.Before.At), h.Before.At
			}
		}
		now := seen.Equal(h.At)
		limit := time.Duration(slowShare * float64(l.Duration))
		status, words := checks.OK, fmt.Sprintf("longest observed renewal gap: %s (lease %s)", ago(wait), ago(l.Duration))
		if wait > limit {
			status = checks.Warning
			words = fmt.Sprintf("lease renewal is slow, as %s had not renewed for %s at the start of the run (lease duration %s)", l.Host(), ago(wait), ago(l.Duration))
			if now {
				words = fmt.Sprintf("%s has not renewed it for %s (lease duration %s)", l.Host(), ago(wait), ago(l.Duration))
			}
			if i, ok := restarted(p, l); ok && now {
				status = checks.Info // who was started anew is another candidate now
				words = fmt.Sprintf("%s, after a restart %s ago", words, ago(max(0, h.At.Sub(i.Started))))
			}
		}
		v := p.Judge(l.Target(), status, "%s", words).About(subjectOf(l)).
			SawAmount(leases.Leases, "without a renewal", ageOf(wait), ageOf(limit), leaseSource).
			Saw(leases.Leases, "holder", l.Holder, "", "").
			Number("wait", wait.Seconds()).Number("duration", l.Duration.Seconds()).
			With(condition.Component, l.Name).With(condition.Holder, l.Host())
		if wait > limit {
			timeline.Since(v, seen.Add(-wait))
		}
	}
	if !some {
		p.Nothing(leases.All, "no control-plane lease is held")
	}
}
