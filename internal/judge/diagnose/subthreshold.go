package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/trait"
)

const (
	// queueing is how many times the latency of one fsync or round trip a request
	// can take: it waits for the batch before its own, on the leader and on a
	// follower, and for backend commits, which sync twice.
	queueing = 8
	// slowRequest is etcd's --warning-apply-duration, in seconds.
	slowRequest = 0.1
)

// An exposure says how often one request can meet a delay at its mean, and at its p99.
type exposure struct{ mean, tail float64 }

// exposures lists the delays that a request meets more than once.
var exposures = map[c.Kind]exposure{
	c.WALFsyncSlow:      {queueing, 2},
	c.PeerLatencyHigh:   {queueing, 2},
	c.MemberStalled:     {queueing, 2},
	c.CPUStarved:        {queueing, 1}, // each of those steps needs the CPU
	c.CPUThrottled:      {queueing, 1},
	c.BackendCommitSlow: {2, 1}, // the commit in progress, then its own
	c.Defragmenting:     {1, 1},
	c.RequestsQueued:    {2, 1},
}

// promote marks the advice that accounts for a symptom with no other cause, and
// reports whether there is any. If one entity's condition is needed, the others
// in that condition join it.
func (t *topology) promote(incoming [][]edge) bool {
	var able []*observation
	needed := map[c.Kind]bool{}
	for _, o := range t.all {
		symptoms := t.accountsFor(o)
		if len(symptoms) > 0 {
			able = append(able, o)
		}
		if slices.ContainsFunc(symptoms, func(e *observation) bool { return !e.Observation.Course.Dormant && unexplained(incoming[e.index]) }) {
			needed[o.Kind] = true
		}
	}
	for _, o := range able {
		if o.subThreshold = needed[o.Kind]; o.subThreshold && !o.elevated() {
			o.State = c.Present // it holds; a delay is still within its threshold
		}
	}
	return len(needed) > 0
}

// accountsFor lists the present symptoms that advice can explain. The advice is a
// [c.Mean] delay that is long enough for them, a logged delay that is as long as a logged one above it, a condition inside its grace period,
// or an error that is too slight to be a problem but keeps recurring.
func (t *topology) accountsFor(o *observation) (symptoms []*observation) {
	switch {
	case o.Status != checks.Info || o.Ended():
	case o.elevated():
		if all := t.delayedBy(o); t.delay(o) >= required(all) {
			return all
		}
	case o.Logged && o.number(c.Latency) > 0 && !o.Has(c.Ongoing):
		for _, e := range t.effects(o) {
			x := e.effect
			if delay := x.number(c.Latency); x.Logged && !x.Ended() && e.steps == 1 && delay > 0 && o.number(c.Latency) >= majorShare*delay {
				symptoms = append(symptoms, x)
			}
		}
	case o.Has(c.InGrace), o.Has(c.Ongoing) && o.Says >= c.GivesReason:
		for _, e := range slices.Concat(t.effects(o), t.duplicates(o)) {
			x := e.effect
			downstream := x.class() < o.class() || o.Has(c.InGrace) && e.steps > 0
			if downstream && e.steps <= 2 && !x.Ended() && !(x.Logged && o.Logged) && !t.predates(x, o) {
				symptoms = append(symptoms, x)
			}
		}
	}
	return symptoms
}

// unexplained reports whether nothing but duplicates, demand and logged symptoms lead to a finding.
func unexplained(causes []edge) bool {
	return !slices.ContainsFunc(causes, func(e edge) bool {
		return e.steps > 0 && e.strength != loaded && (!e.cause.Logged || e.cause.class() > trait.Symptom)
	})
}

func (o *observation) elevated() bool { return o.Status == checks.Info && o.number(c.Mean) > 0 }

// delay is the longest that a measurement can hold up one request, in seconds.
func (t *topology) delay(o *observation) float64 {
	x := cmp.Or(exposures[o.Kind], exposure{mean: 1})
	d := max(x.mean*o.number(c.Mean), x.tail*o.number(c.Latency))
	for _, other := range t.byKind[o.Kind] {
		if other != o && other.elevated() && o.Has(c.Serial) && other.Has(c.Serial) {
			d += other.number(c.Mean)
		}
	}
	return d
}

// delayedBy lists the symptoms that a small delay can be held against: its direct
// effects in the same program. A delay outside any program, such as a webhook's,
// also reaches clients that measure their own latency.
func (t *topology) delayedBy(o *observation) []*observation {
	var out []*observation
	for _, e := range t.effects(o) {
		client := e.steps == 2 && len(o.programs) == 0 && e.effect.number(c.Latency) > 0
		if !e.effect.Ended() && (client || e.steps <= 1 && e.effect.includes(o.programs...)) {
			out = append(out, e.effect)
		}
	}
	return out
}

// required is the delay that accounts for the median of some symptoms.
func required(symptoms []*observation) float64 {
	var latencies []float64
	for _, e := range symptoms {
		if latency := e.number(c.Latency); latency > slowRequest {
			latencies = append(latencies, latency)
		}
	}
	if len(latencies) == 0 {
		return slowRequest
	}
	slices.Sort(latencies)
	// A p99 is interpolated in buckets that double, so only half of it is certain.
	return max(slowRequest, latencies[len(latencies)/2]/2)
}
