package diagnose

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A prediction is a condition that the model expects because of an observed one.
type prediction struct {
	source *observation
	kind   c.Kind
	parent c.Kind // the condition before it on the path
	scope
	local     bool       // only entities known to be on the node
	resources []string   // of the affected requests; empty for all
	codes     []string   // that those requests fail with; empty for any
	latency   float64    // the longest that it can hold up a request, in seconds; 0 if unknown
	part      c.Quantity // of a request's time in which it does so; empty if that is unknown
	steps     int        // rules applied
	identity  bool       // every relation on the way was one of identity
	past      bool       // a condition on the way is absent now
	because   string
}

func (p *prediction) has(f c.Flag) bool { return p.source.hypothetical || p.source.Has(f) }

func (p *prediction) values(k c.Key) []string {
	switch k {
	case c.Resource:
		return p.resources
	case c.Code:
		return p.codes
	}
	return p.source.Values(k)
}

// strength says how well the evidence ties an effect to a cause.
type strength int

const (
	coincident strength = iota // they began together, and share a node, a server or a label
	duplicate                  // another view of the same condition
	loaded                     // the cause is demand, which yields to a slow part that was measured
	concurrent                 // both hold, and the model connects them
	budgeted                   // and the latency budget leads to the cause
	identified                 // or they are about one entity, or name the same thing
)

// An edge says that one observation can explain another.
type edge struct {
	cause, effect *observation
	strength      strength
	steps         int
	because       string
	misfit        Misfit
}

func newEdge(cause, effect *observation, s strength, steps int, because string) edge {
	return edge{cause: cause, effect: effect, strength: s, steps: steps, because: because}
}

func origin(o *observation) prediction {
	return prediction{
		source: o, kind: o.Kind, scope: o.scope, identity: true,
		resources: o.Values(c.Resource), codes: o.Values(c.Code),
	}
}

// origins lists the conditions that an observation is evidence of.
func origins(o *observation) []prediction {
	out := []prediction{origin(o)}
	also := func(k c.Kind) {
		p := origin(o)
		p.kind = k
		out = append(out, p)
	}
	if (o.Logged || o.Has(c.Inferred)) && o.Blames != "" {
		also(o.Blames)
	}
	if o.Has(c.Fatal) && len(o.programs) > 0 {
		also(c.FatalError)
	}
	return out
}

// wrappers links the outer errors of a message to its inner error, and an unclassified exit to the error before it.
func (t *topology) wrappers(inner *observation) []edge {
	var out []edge
	follows := c.Follows.Mark(string(inner.Check))
	for _, e := range t.all {
		if e.State == c.Present && slices.Contains(e.Marks, follows) &&
			slices.Equal(e.Values(c.Log), inner.Values(c.Log)) && timely(inner, e) {
			out = append(out, newEdge(inner, e, identified, 0, "it is part of the same error"))
		} else if e.State == c.Present && inner.precedesExit(e) {
			out = append(out, newEdge(inner, e, identified, 0, "the process exits just after this error"))
		}
	}
	return out
}

// effects lists the observations that a cause can explain, nearest first.
func (t *topology) effects(cause *observation) []edge { return fitting(t.predict(cause)) }

// predict lists the observations of the conditions that follow from a cause, nearest first, with why it cannot explain each.
func (t *topology) predict(cause *observation) []edge {
	var out []edge
	link := func(p *prediction, e *observation, s strength, m Misfit, because string, masks bool) {
		twin := e.Check == cause.Check && e.cause() == cause.cause() && e.includes(cause.programs...)
		switch {
		case twin:
			return
		case m != fits:
		case !masks && cause.vaguer(e):
			m = OtherKind
		case !timely(cause, e), p.past && !e.Logged && !e.Ended():
			m = OtherTime
		}
		if m == fits || (!cause.hypothetical && e.Status.Bad()) {
			out = append(out, edge{cause, e, s, p.steps, because, m})
		}
	}
	queue := append(t.spareQueue[:0], origins(cause)...)
	t.spareQueue = nil
	seen := map[c.Kind][]int{} // indexes of queue
	var p prediction           // outside the loops, since it escapes to the clauses
	for n := 0; n < len(queue); n++ {
		from := &queue[n]
		if from.steps == 0 {
			from.latency = t.reach(cause)
		}
		for _, e := range t.blaming[from.kind] {
			if t.covers(from, e) && agrees(from, e, names...) && (e.Kind != cause.Kind || from.steps > 0) {
				link(from, e, identified, fits, "its own error points to this cause", false)
			}
		}
		if cause.hypothetical && from.steps == maxDistance {
			continue
		}
		for _, r := range t.graph[from.kind] {
			if p = *from; !r.apply(t, &p) {
				continue
			}
			for _, e := range t.byKind[p.kind] {
				if e.State == c.Present || e.subThreshold {
					s, m := r.match(t, &p, e)
					link(&p, e, s, m, p.because, r.masks())
				}
			}
			if !r.crossable() || len(t.graph[p.kind])+len(t.blaming[p.kind]) == 0 {
				continue
			}
			next := p
			next.past = p.past || t.absent(&p)
			if next.past && !p.past && !cause.Logged && !cause.Ended() {
				continue
			}
			if !slices.ContainsFunc(seen[next.kind], func(i int) bool { return next.expectsSame(&queue[i]) }) {
				seen[next.kind] = append(seen[next.kind], len(queue))
				queue = append(queue, next)
			}
		}
	}
	t.spareQueue = queue
	return out
}

// expectsSame reports whether two predictions of one kind differ only in the path that led to them.
func (p *prediction) expectsSame(q *prediction) bool {
	if p.node != q.node || p.object != q.object || p.local != q.local || !slices.Equal(p.programs, q.programs) {
		return false
	}
	sameDelay := p.latency == q.latency && p.part == q.part
	sameRequests := slices.Equal(p.resources, q.resources) && slices.Equal(p.codes, q.codes)
	return sameDelay && sameRequests && p.identity == q.identity && p.past == q.past
}

// absent reports whether a predicted condition was ruled out on every entity
// that it could hold for.
func (t *topology) absent(p *prediction) bool {
	ruledOut, expected := false, cmp.Or(p.latency, p.source.number(c.Latency))
	for _, o := range t.byKind[p.kind] {
		if !t.covers(p, o) || o.Logged && o.State != c.Present || o.Over() && !p.source.Over() {
			continue
		}
		latency, _ := o.Measured(c.Latency)
		switch {
		case o.Status == checks.OutOfScope && o.Gap != nil && o.Gap.Kind != collectors.Hidden:
			ruledOut = ruledOut || p.steps == 0 // there is no such entity to be the cause
		case o.State != c.Absent, expected > 0 && latency*queueing >= expected:
			return false
		default:
			ruledOut = true
		}
	}
	return ruledOut
}

// duplicates links the other views of an observation's condition to it.
func (t *topology) duplicates(o *observation) []edge {
	if o.Kind == "" || trait.Has(o.Kind, trait.Heterogeneous) {
		return nil
	}
	var out []edge
	p := origin(o)
	for _, e := range t.byKind[o.Kind] {
		p := p
		if e.Logged && trait.Has(o.Kind, trait.Shared) {
			p.scope = scope{}
		}
		switch {
		case e.State != c.Present, e.Check == o.Check, o.Over() && !e.Over() && (o.Ended() || !e.Logged), !t.covers(&p, e), !timely(o, e), !agrees(&p, e, names...):
		case !agrees(&p, e, c.Queue, c.Level, c.GroupVersion):
		case o.Kind == c.PodsUnschedulable && max(o.Says, e.Says) == c.NamesCause && !agrees(&p, e, c.Namespace): // other pods, with their own cause
		case e.Logged && !o.Logged && e.class() <= o.class() && !blamesAnother(o, e):
			out = append(out, newEdge(o, e, identified, 0, "the log reports the same condition"))
		case compareRoots(o, e) < 0 && !blamesAnother(o, e):
			out = append(out, newEdge(o, e, duplicate, 0, "it is another sign of the same condition"))
		}
	}
	return out
}

// messagesOf links the messages about a policy, a webhook or a missing StorageClass to the measurement that blames it.
// The problem then has the same identity and repair, whether or not the run has read that log.
func (t *topology) messagesOf(o *observation) (out []edge) {
	for _, e := range t.byKind[o.Blames] {
		if !o.Logged && e.Logged && e.State == c.Present && sameSubject(o, e) && timely(o, e) {
			out = append(out, newEdge(o, e, identified, 0, "the log reports the same condition"))
		}
	}
	return out
}

// blamesAnother reports whether an effect names a cause of its own.
func blamesAnother(cause, effect *observation) bool {
	if effect.Blames == "" || effect.Blames == cause.Blames || effect.Blames == cause.Kind {
		return false
	}
	return !effect.Logged || trait.ClassOf(effect.Blames) == trait.Specific
}
