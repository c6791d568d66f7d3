package diagnose

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A concern says how likely it is that a problem is what brought the operator. It orders problems of one severity.
type concern int

// The concerns, the likeliest first.
const (
	harmsCluster     concern = iota // the control plane, a node or an add-on fails or is slow
	holdsUpWorkloads                // a few workloads wait, as for a node, a volume or room in a quota
	harmless                        // nothing fails because of it now
	ownFault                        // the containers of one application fail
	unclassified                    // a message that ktriage does not understand
)

// settledAfter is how long a problem that impairs a function must have been recorded to count as known. A first run may be made
// during an incident.
const settledAfter = time.Hour

// KnownSince returns since when healthy runs have had the problem, or zero. The record may be nil. Limited trouble stays the same
// problem when it gains a symptom, as a Pending pod does once its Deployment passes its deadline.
func (p Problem) KnownSince(last *healthy.Record, now time.Time) time.Time {
	if p.Impact.Level == impact.Limited {
		return last.KnownSince(p.causes(), now)
	}
	return last.KnownSince(p.Findings(), now)
}

func (p Problem) causes() []checks.Finding { return append([]checks.Finding{p.Root}, p.Siblings...) }

func (r Run) concernOf(p Problem) concern {
	isOfWorkloads := p.Impact.IsOfWorkloads && p.Status() != checks.Critical
	switch {
	case p.isUnclassified():
		return unclassified
	case isOfWorkloads && trait.HarmOf(p.Condition) == trait.Container && p.Impact.Namespaces <= 1:
		return ownFault
	case r.isHarmless(p):
		return harmless
	case isOfWorkloads:
		return holdsUpWorkloads
	}
	return harmsCluster
}

// isBackground reports whether a ranked problem is old, and does the cluster no harm. Among such problems the concern still decides,
// because the first run may have been made during an incident, and has then recorded that incident too.
func (p Problem) isBackground() bool {
	return p.isOld && p.concern != harmsCluster && p.concern != unclassified
}

// isHarmless reports whether no work is seen to fail because of a problem. Only a healthy run shows that a delay is harmless.
func (r Run) isHarmless(p Problem) bool {
	isRisk := p.Impact.Level == impact.Risk && p.Condition != c.ConfigChanged
	isRetried := p.Impact.Level == impact.Limited && p.root.Logged && trait.HarmOf(p.Condition) == trait.Requests
	isUnusedClaim := p.Root.Subject.Kind == c.RefClaim && p.Impact.IsOfWorkloads && p.Impact.Pods == 0
	switch {
	case r.Healthy != nil && p.Impact.Dormant:
		return true
	case p.Status() == checks.Critical:
		return false
	}
	return isRisk || isRetried || isUnusedClaim || p.isSlight() || p.root.Over() || (r.Healthy != nil && p.onlyDelays())
}

// isSlight reports whether the trouble is limited, and shows in nothing worse than requests that skip a webhook.
func (p Problem) isSlight() bool {
	showsHarm := func(f checks.Finding) bool {
		return f.Status.Bad() && !f.Has(impact.Slight) && f.Observation.Kind != c.WebhookSkipped
	}
	return p.Impact.Quiet || (p.Impact.Level == impact.Limited && !slices.ContainsFunc(p.Findings(), showsHarm))
}

// isOld reports whether a warning was there in the last healthy run, before a harmful change, or a day ago.
// A critical problem is urgent at any age.
func (r Run) isOld(p Problem) bool {
	since := p.KnownSince(r.Healthy, r.At)
	if p.onlyDelays() { // a further delay does not make it new
		since = r.Healthy.KnownSince(p.causes(), r.At)
	}
	isSettled := !since.IsZero() && (!p.Impact.Function.Bad() || r.At.Sub(since) >= settledAfter)
	return p.Status() != checks.Critical && (isSettled || p.Preexisting || p.Impact.Lasted >= impact.Chronic)
}

// onlyDelays reports whether the problem consists of load and latency, with no client behind them and no function impaired.
func (p Problem) onlyDelays() bool {
	if p.Impact.Function.Bad() || slices.Contains(demand, p.Root.Observation.Kind) {
		return false
	}
	return !slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		_, isDelay := delays[f.Observation.Kind]
		return f.Status.Bad() && !isDelay
	})
}

// isUnclassified reports whether the problem consists of messages that say nothing about their cause, from no known component.
func (p Problem) isUnclassified() bool {
	return !slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		o := observation{Finding: &f, Observation: f.Observation, scope: locate(&f)}
		return f.Status.Bad() && (!o.isUnclassified() || o.isOfComponent())
	})
}
