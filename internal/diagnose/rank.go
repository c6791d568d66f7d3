package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/trait"
)

// prefer orders true before false.
func prefer(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// compareRoots orders observations by how well each would head a problem.
func compareRoots(a, b *observation) int {
	return cmp.Or(
		cmp.Compare(b.class(), a.class()),
		prefer(!a.Logged, !b.Logged),
		cmp.Compare(b.number(c.Rank), a.number(c.Rank)),
		cmp.Compare(b.Status.Severity(), a.Status.Severity()),
		prefer(a.Has(c.Leader), b.Has(c.Leader)),
		prefer(a.Has(c.WritePath), b.Has(c.WritePath)),
		cmp.Compare(a.index, b.index),
	)
}

// current reports whether a problem shows in the present state, and not only in messages.
func (p Problem) current() bool {
	return !p.root.Logged || slices.ContainsFunc(p.Symptoms, func(s Symptom) bool {
		return s.Status.Bad() && !s.Observation.Logged
	})
}

// explains reports whether a problem points at a fault. A risk or a busy node
// does so only if something suffers from it.
func (p Problem) explains() bool {
	if rank := p.root.number(c.Rank); rank > 0 && !p.current() {
		return p.root.Says >= c.Suggests
	}
	return p.Confidence != SymptomOnly && (len(p.Symptoms) > 0 || !trait.Has(p.Condition, trait.Ambient))
}

// urgent reports whether a problem is critical now. Among problems known only
// from messages, the most specific comes first, whatever its severity.
func (p Problem) urgent() bool { return p.Status() == checks.Critical && p.current() }

// split reports whether a problem shows more than one etcd cluster. No other finding can be taken at face value then.
func (p Problem) split() bool {
	shows := func(f checks.Finding) bool { return f.Status.Bad() && f.Has(c.Split) && !f.Has(c.Ceased) }
	return shows(p.Root) || slices.ContainsFunc(p.Symptoms, func(s Symptom) bool { return shows(s.Finding) })
}

// over reports whether all of a problem's messages ended well before the evidence does.
func (t *topology) over(p Problem) bool {
	recent := func(f checks.Finding) bool {
		end := f.Observation.During.To
		return end.IsZero() || t.latest.Sub(end) <= aftermath
	}
	return !p.current() && !recent(p.Root) && !slices.ContainsFunc(p.Siblings, recent) &&
		!slices.ContainsFunc(p.Symptoms, func(s Symptom) bool { return recent(s.Finding) })
}

// rank orders problems, the most important first.
func (t *topology) rank(a, b Problem) int {
	place := func(p Problem) int { return slices.Index(collectors.Components, topic(&p.Root)) }
	// A process that exited logs nothing more, so its last message does not age.
	open := func(p Problem) bool { return !t.over(p) || p.explains() && p.Root.Has(c.Fatal) }
	// Most clusters have some unschedulable pod. It must not hide a cause in a log.
	leads := func(p Problem) bool { return p.current() && p.Condition != c.PodsUnschedulable }
	specificity := func(p Problem) float64 {
		if p.current() {
			return 0
		}
		return p.root.number(c.Rank)
	}
	return cmp.Or(
		prefer(a.Condition == c.RecoveryUnfinished, b.Condition == c.RecoveryUnfinished), // other repairs could now lose data
		prefer(open(a), open(b)),
		prefer(a.split(), b.split()),
		prefer(a.urgent(), b.urgent()),
		prefer(a.explains(), b.explains()),
		prefer(leads(a), leads(b)),
		cmp.Compare(specificity(b), specificity(a)),
		cmp.Compare(b.Status().Severity(), a.Status().Severity()),
		prefer(!t.over(a), !t.over(b)),
		cmp.Compare(len(b.Symptoms), len(a.Symptoms)),
		prefer(!trait.Has(a.Condition, trait.Ambient), !trait.Has(b.Condition, trait.Ambient)),
		prefer(a.Condition == c.ProcessDown, b.Condition == c.ProcessDown),
		prefer(a.Confidence == Confirmed, b.Confidence == Confirmed),
		cmp.Compare(place(a), place(b)),
		cmp.Compare(a.Root.Check, b.Root.Check),
		collectors.CompareTargets(a.Root.Target, b.Root.Target),
	)
}
