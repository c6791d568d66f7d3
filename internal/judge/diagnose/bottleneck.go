package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// IsDelay reports whether a condition holds requests up.
func IsDelay(k c.Kind) bool { _, ok := delays[k]; return ok }

// IsBeforeEtcd reports whether a condition holds requests up before they reach etcd.
func IsBeforeEtcd(k c.Kind) bool {
	return delays[k] == c.InAdmission || delays[k] == c.InQueue || k == c.SeatsExhausted || k == c.StageSlow
}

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
	case c.TLSFailing: // etcd gave up a handshake
		return f.Has(c.TimedOut) && f.Observation.Logged && f.Target.Component == collectors.Etcd
	case c.APIUnreachable: // these renew a Lease every two seconds, so they would soon log it again
		isElected := f.Target.Component == collectors.Scheduler || f.Target.Component == collectors.Controllers
		return f.Has(c.TimedOut) && f.Observation.Logged && isElected
	}
	return IsEtcdTimeout(f)
}

// IsUnresponsive reports whether etcd or an API server accepted a connection of this run, and did not respond in time.
func IsUnresponsive(f checks.Finding) bool {
	isLate := slices.Contains(notServing, f.Observation.Kind) && (f.Has(c.Silent) || f.Has(c.TimedOut))
	return isLate && f.Status.Bad() && !f.Observation.Logged && locate(&f).includes(c.Etcd, c.APIServer)
}

func (o *observation) isStall() bool { return IsDelay(o.Kind) || IsTimeout(*o.Finding) }

// ownCauses are the delays that another bottleneck does not bring about.
var ownCauses = with(demand, c.CPUThrottled, c.MemoryLow, c.Defragmenting, c.WebhookSlow, c.AuthzWebhookSlow, c.StageSlow)

// followsBottleneck reports whether an observation is a delay that comes with any bottleneck.
func (o *observation) followsBottleneck() bool {
	isDelay := IsDelay(o.Kind) || o.Kind == c.EtcdRequestsFail
	return isDelay && !slices.Contains(ownCauses, o.Kind) && !o.Has(c.Bottleneck) && o.State == c.Present && !o.Over()
}

// timesOutBehind reports whether an observation is a present timeout of the kind that a bottleneck brings about.
func (o *observation) timesOutBehind(bottleneck *observation) bool {
	switch {
	case o.State != c.Present, o.Over():
		return false
	case o.Kind == c.TLSFailing: // either end may be the slow one
		return IsTimeout(*o.Finding)
	case o.Kind == c.EtcdNoLeader: // a member at its limit misses heartbeats, and the others may need its vote
		isAffected := o.node == bottleneck.node || o.Status == checks.Critical
		return isAffected && bottleneck.Has(c.Failure) && bottleneck.includes(c.Etcd)
	}
	return o.node != "" && o.node == bottleneck.node && IsUnresponsive(*o.Finding)
}

// delayedByBottleneck links the other delays to the finding that the latency budget leads to.
func (t *topology) delayedByBottleneck(cause *observation) (out []edge) {
	if !cause.Has(c.Bottleneck) {
		return nil
	}
	isBeforeEtcd := IsBeforeEtcd(cause.Kind)
	for _, o := range t.all {
		if o.followsBottleneck() && !(isBeforeEtcd && delays[o.Kind] == c.InStorage) {
			out = append(out, newEdge(cause, o, budgeted, 1, "the slow requests spend most of their time there"))
		}
		if !isBeforeEtcd && o.timesOutBehind(cause) {
			out = append(out, newEdge(cause, o, budgeted, 1, "it is too slow to respond in time"))
		}
	}
	return out
}

// fitBesideBottleneck keeps what comes with a bottleneck from explaining it, and what has ended from explaining the present delays.
func (t *topology) fitBesideBottleneck(e edge) Misfit {
	if e.effect.Has(c.Bottleneck) {
		switch {
		case e.cause.Over(), e.cause.Has(timeline.Recalled):
			return OtherTime
		case e.cause.isLessThanBottleneck():
			return TooSmall
		}
	}
	if e.cause.Over() && e.effect.isDelayedNow() && t.hasBottleneck() {
		return OtherTime
	}
	return fits
}

// isLessThanBottleneck reports whether an observation comes with any bottleneck, or says too little to explain one.
func (o *observation) isLessThanBottleneck() bool {
	isItsEffect := o.followsBottleneck() || IsUnresponsive(*o.Finding)
	isVagueMessage := o.Logged && o.class() < trait.Specific
	return isItsEffect || isVagueMessage || o.subThreshold
}

func (o *observation) isDelayedNow() bool {
	return o.followsBottleneck() || (IsTimeout(*o.Finding) && !o.Over())
}

func (t *topology) hasBottleneck() bool {
	return slices.ContainsFunc(t.all, func(o *observation) bool { return o.Has(c.Bottleneck) })
}
