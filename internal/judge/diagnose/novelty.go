package diagnose

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/impact"
)

// A novelty says how likely it is that a problem is what brought the operator. It orders problems before their impact does.
type novelty int

// The novelties, the likeliest first.
const (
	newHarm      novelty = iota
	newDelay             // it slows a component, and impairs no function or workload
	knownTrouble         // the last healthy run had it, or it is older than a change that does harm
	idle                 // nothing fails because of it now
	unclassified         // a message that ktriage does not understand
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

// noveltyOf compares a problem with the last healthy run, or with the time of a harmful change.
func (r Run) noveltyOf(p Problem) novelty {
	since := p.KnownSince(r.Healthy, r.At)
	settled := !since.IsZero() && (!p.Impact.Function.Bad() || r.At.Sub(since) >= settledAfter)
	isRisk := p.Impact.Level == impact.Risk && p.Condition != c.ConfigChanged
	switch {
	case isRisk, p.Impact.Dormant:
		return idle
	case p.Status() == checks.Critical:
		return newHarm
	case p.onlyDelays() && !r.Healthy.KnownSince(p.causes(), r.At).IsZero():
		return idle
	case settled, p.Preexisting:
		return knownTrouble
	case p.onlyDelays():
		return newDelay
	}
	return newHarm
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

// isCurrentDiagnosis reports whether the problem is understood, does harm, and is not chronic.
func (p Problem) isCurrentDiagnosis() bool {
	return !p.isUnclassified() && p.Impact.Level != impact.Risk && p.Impact.Lasted < impact.Chronic
}

// isUnclassified reports whether the problem consists of messages that say nothing about their cause, from no known component.
func (p Problem) isUnclassified() bool {
	return !slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		o := observation{Finding: &f, Observation: f.Observation, scope: locate(&f)}
		return f.Status.Bad() && (!o.isUnclassified() || o.isOfComponent())
	})
}
