package diagnose

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Shared is what several failures that began together have in common.
type Shared struct {
	What  string // "node cp-2", "topology.kubernetes.io/zone=b", "the server at 10.0.0.1:6443"
	Since time.Time
}

// A failure and the error of its owner carry the place of that error under these keys.
const (
	HasReason   c.Key = "has-reason"
	GivesReason c.Key = "gives-reason"
)

// Explain marks a finding as the reason for another. at names what they have in common, such as "Node worker-1".
func Explain(cause, effect *checks.Finding, at string) {
	cause.Marks = append(slices.Clip(cause.Marks), GivesReason.Mark(at))
	effect.Marks = append(slices.Clip(effect.Marks), HasReason.Mark(at))
}

// outages are the conditions in which something has stopped working, for a reason that they do not give.
var outages = slices.Concat(notServing, restarts, unreachable, failedProbes, nodeDown, kinds{
	c.FatalError, c.KubeletDown, c.RuntimeDown, c.KubeletUnreachable, c.NodeLeaseStale, c.NodePressure, c.LeaseLost,
	c.LeaseNotRenewed, c.LeaseRequestsFail,
})

// near reports whether two intervals are at most a reaction apart. An unknown time is near any other.
func near(a, b c.Interval) bool {
	after := func(x, y c.Interval) bool { return !x.From.IsZero() && !y.To.IsZero() && x.From.Sub(y.To) > reaction }
	return !after(a, b) && !after(b, a)
}

// together reports whether two outages are known to have begun at about the same time.
func (o *observation) together(other *observation) bool {
	a, b := o.During.From, other.During.From
	return slices.Contains(outages, o.Kind) && slices.Contains(outages, other.Kind) && o.Ended() == other.Ended() &&
		!a.IsZero() && !b.IsZero() && a.Sub(b).Abs() <= reaction
}

// concurs reports whether two instances of a program had the same delay at the same time. One may show it in its log, and the
// other in a metric.
func (o *observation) concurs(other *observation) bool {
	_, isDelay := delays[o.Kind]
	areInstances := len(o.programs) == 1 && slices.Equal(o.programs, other.programs) && o.node != "" && other.node != "" && o.node != other.node
	if !isDelay || !areInstances || o.Kind != other.Kind || o.cause() != other.cause() {
		return false
	}
	theirs := other.datedEpisodes()
	return slices.ContainsFunc(o.datedEpisodes(), func(a c.Interval) bool {
		return slices.ContainsFunc(theirs, func(b c.Interval) bool { return !a.From.After(b.To) && !b.From.After(a.To) })
	})
}

// datedEpisodes lists the episodes whose start and end are known.
func (o *observation) datedEpisodes() []c.Interval {
	return slices.DeleteFunc(append([]c.Interval{o.During}, o.Episodes...), func(x c.Interval) bool {
		return x.From.IsZero() || x.To.IsZero() || x.Approximate
	})
}

// fates lists what an observation can have in common with another, the narrowest first.
func (o *observation) fates() (out []string) {
	if o.node != "" {
		out = append(out, "node "+o.node)
	}
	for _, address := range o.Values(c.Address) {
		if !assess.Loopback(address) || o.node == "" {
			out = append(out, "the server at "+address)
		}
	}
	return append(out, o.Values(c.Label)...)
}

// common returns the narrowest thing that two outages which began together share, or "".
func (o *observation) common(other *observation) string {
	if !o.together(other) {
		return ""
	}
	theirs := other.fates()
	return cmp.Or(slices.DeleteFunc(o.fates(), func(x string) bool { return !slices.Contains(theirs, x) })...)
}

// join puts each root that names no cause of its own below a better root, if the two problems began together and
// have something in common, or below the error of its owner. A delay that has ended on one instance goes below the same delay on
// another, where it lasts. The roots are sorted, the best first. It returns those that remain.
func (s *solver) join(roots []*observation) (kept []*observation) {
	for _, o := range roots {
		// An error that has been demoted is the root of no problem.
		causes := slices.DeleteFunc(s.errorsOfOwner(o), func(e edge) bool { return !slices.Contains(roots, s.tree.root(e.cause)) })
		for _, other := range s.all {
			root := s.tree.root(other)
			isEarlierEpisode := o.Ended() && !root.Ended() && root.Kind == o.Kind && o.concurs(other)
			if isEarlierEpisode && slices.Contains(roots, root) {
				causes = append(causes, newEdge(root, o, duplicate, 0, "this instance had the same delay during an earlier episode"))
			}
			if slices.Contains(kept, root) && !siblings(root, o) && o.sharesFaultyAddOn(other) {
				causes = append(causes, newEdge(other, o, duplicate, 0, "the same fault of an add-on causes both"))
			}
			isBetterRoot := o.class() != trait.Specific && other.State == c.Present && slices.Contains(kept, root)
			if !isBetterRoot || siblings(root, o) {
				continue
			}
			if because := o.coincidence(other); because != "" {
				causes = append(causes, newEdge(root, o, coincident, 0, because))
			}
		}
		if s.explain(o, causes) < 0 {
			kept = append(kept, o)
		}
	}
	return kept
}

// sharesFaultyAddOn reports whether the present fault of one add-on explains two observations.
func (o *observation) sharesFaultyAddOn(other *observation) bool {
	return !o.Ended() && !other.Ended() && overlap(addon.Faulty, o.Values(addon.Faulty), other.Values(addon.Faulty))
}

// errorsOfOwner returns the last error of the program that is responsible for a failure, if that was found.
func (s *solver) errorsOfOwner(failure *observation) (causes []edge) {
	for _, at := range slices.Backward(failure.Values(HasReason)) {
		if i := slices.IndexFunc(s.all, func(e *observation) bool { return slices.Contains(e.Values(GivesReason), at) }); i >= 0 {
			causes = append(causes, newEdge(s.all[i], failure, coincident, 0, "that is the last error of the program that is responsible for it"))
		}
	}
	return causes
}

// coincidence says why an outage belongs to the same incident as another, or returns "".
func (o *observation) coincidence(other *observation) string {
	if what := o.common(other); what != "" {
		return "it began at the same time, and shares " + what
	}
	isSameLog := o.Logged && o.Target.Is(other.Target) && slices.Equal(o.Values(c.Log), other.Values(c.Log))
	if isSameLog && o.node+other.node == "" && o.together(other) {
		return "it began at the same time, in the same log"
	}
	isSilentNode := other.Kind == c.NodeNotReady && other.Has(c.Silent) && !other.Ended()
	if isSilentNode && other.node != "" && other.node == o.node && slices.Contains(restarts, o.Kind) {
		return "its node has stopped reporting, so its status is stale"
	}
	return ""
}

// shared returns what the most failures of a problem have in common, if no single one of them explains the others.
func (t *topology) shared(p Problem) (best Shared) {
	members := slices.DeleteFunc(slices.Clone(t.all), func(o *observation) bool {
		is := func(f checks.Finding) bool { return f.Check == o.Check && f.Target.Is(o.Target) }
		return o != p.root && !slices.ContainsFunc(p.Siblings, is) && !slices.ContainsFunc(p.Symptoms, func(s Symptom) bool {
			return is(s.Finding) && (!o.Ended() || p.root.Ended()) && near(o.During, p.root.During) && (s.coincident || len(o.Values(c.Label)) > 0)
		})
	})
	most := 1
	for _, o := range members {
		for _, what := range o.fates() {
			n, since := 0, o.During.From
			for _, other := range members {
				if o.together(other) && slices.Contains(other.fates(), what) {
					n += max(1, len(other.Values(c.Node)))
					since = slices.MinFunc([]time.Time{since, other.During.From}, time.Time.Compare)
				}
			}
			if n > most {
				most, best = n, Shared{what, since}
			}
		}
	}
	return best
}
