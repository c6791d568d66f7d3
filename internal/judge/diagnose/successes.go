package diagnose

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// EndWorking ends each message that shows functions failing, all of which have worked since.
func EndWorking(findings []checks.Finding) []checks.Finding {
	out := slices.Clone(findings)
	t := newTopology(findings)
	for _, o := range t.all {
		if !o.Logged || !o.Status.Bad() || o.Has(c.Ongoing) || etcd.MarkedStore(o.Marks) != "" {
			continue
		}
		s := t.subject(o)
		contradicted := slices.DeleteFunc(slices.Clone(function.All), func(f function.Function) bool { return !s.Contradicts(f) })
		if since, ok := t.workSince(contradicted, s); ok {
			assess.EndBySuccess(&out[o.index], contradicted[0], since)
		}
	}
	return out
}

// workSince returns the time up to which all of the functions were seen to work at the place of a message.
// It reports false if one of them was not, or was also seen to fail.
func (t *topology) workSince(functions []function.Function, message function.Subject) (until time.Time, ok bool) {
	for _, f := range functions {
		var last time.Time
		for _, o := range t.byKind[f.Failure()] {
			switch {
			case o.State == c.Present && !o.Ended() && compatible(o.node, message.Node):
				return time.Time{}, false
			case o.State != c.Absent, message.Partial && (o.node == "" || o.node != message.Node):
			case t.subject(o).Success().After(last):
				last = t.subject(o).Success()
			}
		}
		if last.IsZero() {
			return last, false
		}
		if until.IsZero() || last.Before(until) {
			until = last
		}
	}
	return until, len(functions) > 0
}

// overruled reports whether a problem is no more than messages which point at no cause,
// while every function on whose path they lie was seen to work since they began.
func (t *topology) overruled(p Problem) bool {
	return !slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		o, s := f.Observation, t.place(&f, locate(&f))
		if !f.Status.Bad() {
			return false
		}
		functions := slices.DeleteFunc(slices.Clone(function.All), func(g function.Function) bool { return g == function.Redundancy || !s.OnPath(g) })
		until, works := t.workSince(functions, s)
		_, delay := f.Measured(c.Latency)
		vague := o.Logged && o.Says != 0 && o.Says < c.Suggests && f.Status == checks.Warning && !f.Has(c.Fatal) && o.Course.Phase == c.PhaseOngoing
		rejection := trait.Has(o.Kind, trait.Rejects) || trait.Has(o.Blames, trait.Rejects) // other requests succeed meanwhile
		return !vague || delay || rejection || s.Confined() || !works || until.Before(o.During.From) || slices.ContainsFunc(functions, func(g function.Function) bool { return s.Shows(g).Bad() })
	})
}
