package remediate

import (
	"cmp"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/safety"
)

// kubernetes demands that what depends on etcd is well: the API server answers
// out of it, and no leader of the control plane is about to lose its lease.
func (g *gate) kubernetes() *checks.Check {
	return guard("cure-kubernetes", "the API server answers, and the control plane's leases are renewed", func(p *checks.Pass) {
		h, gap := checks.One(p, cluster.Halted)
		held, leaseGap := checks.One(p, leases.Leases)
		// An API server that uses only the former leader stays slow after the transfer.
		staysSlow := g.transferred && g.plan.tolerates(slowLeader)
		mayBeSlow := staysSlow || g.leaderExplains(p, slowRead)
		switch {
		case mayBeSlow && cmp.Or(gap, leaseGap) != nil && isAtMostLate(gap) && isAtMostLate(leaseGap):
			p.Info(etcd.Cluster, "a request to the API server timed out, as the slow leader explains")
			return
		case gap != nil && !g.plan.NeedsKubernetes():
			p.Info(etcd.Cluster, "the API server does not answer, and this plan does not need it")
			return
		case gap != nil:
			p.Unknown(etcd.Cluster, gap)
			return
		case !g.plan.State.Kubernetes || g.plan.tolerates(rejectedWrites):
			p.OK(etcd.Cluster, "the API server answers") // it cannot renew a lease while nothing can be written
			return
		case h.Took > slowRead:
			warnUnless(p, mayBeSlow, etcd.Cluster, "the API server took %s to read an object", checks.Seconds(h.Took.Seconds()))
			return
		case leaseGap != nil && leaseGap.Reason != collectors.Forbidden && leaseGap.Reason != collectors.Absent:
			p.Unknown(etcd.Cluster, leaseGap)
			return
		case leaseGap != nil:
			cannotTell(p, etcd.Cluster, safety.Unknown{
				Subject: "the state of the control plane's Leases", Cause: leaseGap, Cost: safety.Recoverable,
				Worst: "a pause can restart the active scheduler or controller manager",
			})
			return
		}
		for _, l := range held.Leases {
			if l.Age(g.plan.Created) > longDead {
				continue
			}
			// Some are made to be renewed less often: OpenShift's every 26 s.
			due := max(time.Duration(DefaultMaxStall), time.Duration(lateShare*float64(l.Duration)))
			if age := l.Age(held.At); l.Core() && l.Holder != "" && !l.Renewed.IsZero() && age > due {
				warnUnless(p, mayBeSlow, l.Target(), "was not renewed for %s (lease duration %s)", checks.Span(age), checks.Span(l.Duration))
				return
			}
		}
		p.OK(etcd.Cluster, "the API server answers, and no lease of the control plane is late")
	}, g.withLeaderFacts(cluster.Halted, leases.Leases)...)
}

// NeedsKubernetes reports whether the API server must answer throughout the run.
// Recovery never waits for it. Other etcd recipes do if it answered at planning,
// and defragmentation always does, unless the operator says otherwise.
func (p *Plan) NeedsKubernetes() bool {
	switch {
	case len(p.State.Members) == 0:
		return true
	case p.tolerates(apiServerDown), p.Options.WithoutKubernetes:
		return false
	}
	return p.State.Kubernetes || p.Recipe == edit.Defragment
}

// longDead is the age at planning from which a Lease has no holder that a pause could harm.
const longDead = time.Hour
