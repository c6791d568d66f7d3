package upgrade

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	hookchecks "github.com/ktriage/ktriage/checks/webhooks"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

func (p *pass) drain() {
	p.budgets()
	_, gap := one(p, webhooks.Configured)
	for _, f := range p.Findings {
		deadlock := f.Check == hookchecks.SelfDeadlock.ID
		name := strings.TrimPrefix(string(f.Check), "webhook-") + "/" + f.Target.Name
		switch {
		case !deadlock && f.Check != hookchecks.InterceptsCritical.ID:
		case f.Status == checks.Unknown:
			gap = f.Gap
		case f.Status != checks.Info: // the diagnosis has what is worse
		case !deadlock:
			p.add(checks.Warning, now, name, "%s %s", subject(f), f.Sentence()).first(byHand("%s", hookchecks.InterceptsCritical.Remedies[1].Title))
		case p.outlastsDrain(f):
			p.add(checks.Warning, now, name, "%s", stated(f)).first(f.Remedies...)
		default:
			p.add(checks.Critical, now, name, "%s, and one drain can evict them all", stated(f)).first(f.Remedies...)
		}
	}
	if gap != nil {
		p.unseen(now, "webhooks", "the admission webhooks", gap)
	}
}

// outlastsDrain reports whether the webhook of a finding has ready pods on several nodes.
func (p *pass) outlastsDrain(f checks.Finding) bool {
	hooks, _ := one(p, webhooks.Configured)
	backends, _ := one(p, webhooks.Backends)
	return slices.ContainsFunc(hooks, func(h webhooks.Hook) bool {
		b := backends[h.Service.ID()]
		return slices.Contains(f.Values(condition.Webhook), h.Name) &&
			slices.ContainsFunc(b.Pods, func(pod webhooks.Pod) bool { return pod.Node != b.Pods[0].Node })
	})
}
