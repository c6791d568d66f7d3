package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/timeline"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// IsDelay reports whether a condition holds requests up.
func IsDelay(k c.Kind) bool { _, ok := delays[k]; return ok }

// IsEtcdTimeout reports whether a finding is about requests to etcd that timed out.
func IsEtcdTimeout(f checks.Finding) bool {
	return f.Has(c.TimedOut) && slices.Contains(kinds{c.EtcdUnreachable, c.EtcdRequestsFail, c.StorageFailing}, f.Observation.Kind)
}

// IsTimeout reports whether a finding is about failures that a long delay brings about, and that end with it.
func IsTimeout(f checks.Finding) bool {
	switch f.Observation.Kind {
	case c.APITimeouts:
		return true
	case c.LeaseRequestsFail, c.PodFailing:
		return f.Has(c.TimedOut)
	}
	return IsEtcdTimeout(f)
}

// ownCauses are the delays that another bottleneck does not bring about.
var ownCauses = with(demand, c.CPUThrottled, c.MemoryLow, c.Defragmenting, c.WebhookSlow, c.AuthzWebhookSlow)

// followsBottleneck reports whether an observation is a delay that comes with any bottleneck.
func (o *observation) followsBottleneck() bool {
	isDelay := IsDelay(o.Kind) || o.Kind == c.EtcdRequestsFail
	return isDelay && !slices.Contains(ownCauses, o.Kind) && !o.Has(c.Bottleneck) && o.State == c.Present && !o.Over()
}

// delayedByBottleneck links the other delays to the finding that the latency budget leads to.
func (t *topology) delayedByBottleneck(cause *observation) (out []edge) {
	if !cause.Has(c.Bottleneck) {
		return nil
	}
	isBeforeEtcd := delays[cause.Kind] == c.InAdmission || delays[cause.Kind] == c.InQueue || cause.Kind == c.SeatsExhausted
	for _, o := range t.all {
		if o.followsBottleneck() && !(isBeforeEtcd && delays[o.Kind] == c.InStorage) {
			out = append(out, newEdge(cause, o, budgeted, 1, "the slow requests spend most of their time there"))
		}
	}
	return out
}

// fitBesideBottleneck keeps what comes with a bottleneck from explaining it, and what has ended from explaining the present delays.
func (t *topology) fitBesideBottleneck(e edge) Misfit {
	switch {
	case e.effect.Has(c.Bottleneck) && (e.cause.Over() || e.cause.Has(timeline.Recalled)):
		return OtherTime
	case e.effect.Has(c.Bottleneck) && (e.cause.followsBottleneck() || e.cause.subThreshold || (e.cause.Logged && e.cause.class() < trait.Specific)):
		return TooSmall
	case e.cause.Over() && (e.effect.followsBottleneck() || IsTimeout(*e.effect.Finding) && !e.effect.Over()) && slices.ContainsFunc(t.all, func(o *observation) bool { return o.Has(c.Bottleneck) }):
		return OtherTime
	}
	return fits
}
