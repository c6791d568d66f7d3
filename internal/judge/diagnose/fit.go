package diagnose

import (
	"cmp"
	"slices"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A Misfit says why a finding that could cause another is not taken for its cause.
type Misfit string

// The misfits.
const (
	fits       Misfit = ""
	OtherPlace Misfit = "place"    // it is on another node, instance or namespace
	OtherKind  Misfit = "kind"     // the effect's own error names another cause, resource or webhook
	OtherTime  Misfit = "time"     // it ended before the effect, began after it, or was there long before
	TooSmall   Misfit = "size"     // it delays or breaks too little
	Outranked  Misfit = "evidence" // it fits, and another cause has better evidence
)

// Closeness is greater for the misfit of a finding that passed more tests.
func (m Misfit) Closeness() int {
	return slices.Index([]Misfit{OtherPlace, OtherKind, OtherTime, TooSmall, Outranked}, m)
}

// Reason is the misfit as a clause about the finding.
func (m Misfit) Reason() string {
	switch m {
	case OtherPlace:
		return "it is on another node, instance or namespace"
	case OtherKind:
		return "the symptom points at something else"
	case OtherTime:
		return "their times do not match"
	case TooSmall:
		return "it is too small to account for that"
	}
	return "it could, but the evidence for this cause is better"
}

// test returns why an edge does not hold, or fits. Every edge passes it, whichever source proposed it.
func (t *topology) test(e edge) Misfit {
	switch {
	case e.misfit != fits: // by what only its source knows, such as the delay that a path of the model carries
		return e.misfit
	case overlap(GivesReason, e.cause.Values(GivesReason), e.effect.Values(HasReason)):
		return fits // it was found in the log of the failing program, as the latest of many errors
	case e.cause.sharesFaultyAddOn(e.effect):
		return fits
	case t.isLeaseOfStoppedLogger(e), e.effect.precedesExit(e.cause):
		return OtherTime
	case e.cause.isCutOffPod() && e.effect.keepsAPIServerDown():
		return OtherKind
	case e.cause.strays(e.effect), impact.Beyond(*e.cause.Finding, *e.effect.Finding):
		return OtherPlace
	case t.predates(e.effect, e.cause), !e.effect.Over() && t.superseded(e.cause), recursWithout(e), t.endedBefore(e), passesProbeAgain(e), outlastsCount(e):
		return OtherTime
	}
	return t.fitBesideBottleneck(e)
}

// recursWithout reports whether nothing dates an ended cause to the latest episode of an effect that recurs. A symptom does not:
// its own cause may have ended long before it.
func recursWithout(e edge) bool {
	cause, start := e.cause.During, e.effect.During.From
	isApart := cause.Approximate || e.cause.class() == trait.Symptom || !cause.To.IsZero() && !start.IsZero() && start.Sub(cause.To) > reaction
	if stalls := e.effect.Observation.Course; e.effect.isStall() {
		// Nor does one fault explain a series of stalls that began before it, or went on after it.
		began := cmp.Or(e.cause.Observation.Course.First, cause.From)
		beganEarlier := !stalls.First.IsZero() && began.Sub(stalls.First) > reaction
		isCounted := len(e.effect.Episodes) < stalls.Episodes // as by an Event, which dates none of them
		isApart = isApart || isCounted || beganEarlier || (!cause.To.IsZero() && stalls.Last.Sub(cause.To) > reaction)
	}
	return e.cause.Ended() && e.effect.Observation.Course.Dormant && isApart
}

// isUndatedCount reports whether an observation is over, and is only known to have held at some time in a long period.
func (o *observation) isUndatedCount() bool {
	return o.Ended() && o.During.Approximate && o.During.To.Sub(o.During.From) > aftermath
}

// outlastsCount reports whether such a count is offered as the cause of present trouble, with which nothing shows it to overlap.
func outlastsCount(e edge) bool { return e.cause.isUndatedCount() && !e.effect.Over() }

// passesProbeAgain reports whether the late probes of a pod that is ready again are offered as the cause of a failing function.
func passesProbeAgain(e edge) bool {
	_, isFunction := function.Of(e.effect.Kind)
	return isFunction && e.cause.Kind == c.PodFailing && IsTimeout(*e.cause.Finding)
}

// endedBefore reports whether a cause that is only counted was logged too, and last so long before the effect began.
func (t *topology) endedBefore(e edge) bool {
	var last time.Time
	for _, o := range t.byKind[e.cause.Kind] {
		if o.node == e.cause.node && o.Ended() && !o.During.Approximate && o.During.To.After(last) {
			last = o.During.To
		}
	}
	return e.cause.Ended() && e.cause.During.Approximate && !last.IsZero() && e.effect.During.From.Sub(last) > reaction
}

// superseded reports whether an observation is an error that a program exited with, and that has ended, while a later run exits
// with another. The program is down for that one.
func (t *topology) superseded(o *observation) bool {
	return o.Logged && o.Has(c.Fatal) && o.Over() && slices.ContainsFunc(t.all, func(later *observation) bool {
		return later.Logged && later.Has(c.Fatal) && later.active() && later.node == o.node && len(o.programs) > 0 &&
			slices.Equal(later.programs, o.programs) && later.During.From.After(o.During.To) && !o.During.To.IsZero()
	})
}

// fitting returns the edges that their source has found no fault with.
func fitting(edges []edge) []edge {
	return slices.DeleteFunc(slices.Clone(edges), func(e edge) bool { return e.misfit != fits })
}

// isLeaseOfStoppedLogger reports whether a stale Lease is to explain the election messages of a process that is down now.
// The Lease is stale because of that exit, so the messages need a cause of their own, such as a stall of etcd.
func (t *topology) isLeaseOfStoppedLogger(e edge) bool {
	areOfLease := slices.Contains(leaseTrouble, e.cause.Kind) && slices.Contains(leaseTrouble, e.effect.Kind)
	if !areOfLease || e.cause.Logged || !e.effect.Logged || len(e.effect.programs) == 0 {
		return false
	}
	return slices.ContainsFunc(t.byKind[c.ProcessDown], func(down *observation) bool {
		isLogger := down.includes(e.effect.programs...) && compatible(down.node, e.effect.node)
		return isLogger && down.State == c.Present && !down.Logged
	})
}
