package collectors

import "slices"

// An awaiting is what a collection waits for before it may be cut.
type awaiting struct {
	all     []Any
	facts   []Any                 // that lack their first sample
	sampled func(*Snapshot) []Any // nil once it wants no further call
}

func (c *Collection) await(all []Any) *awaiting {
	first := all
	if len(c.o.Ahead) > 0 {
		first = c.o.Ahead
	}
	return &awaiting{all, slices.Clone(first), c.o.Sampled}
}

// offerCut calls Options.Sampled if it is due. It returns Options.Cut if the collection may be cut now, and else nil.
func (c *Collection) offerCut(s *Snapshot, a *awaiting) <-chan struct{} {
	hasWindowLeft := c.seen && !c.closed && s.Window > 0
	for {
		if a.facts = slices.DeleteFunc(a.facts, s.Has); len(a.facts) > 0 {
			return nil
		}
		if a.sampled == nil || !hasWindowLeft {
			break
		}
		c.preview(s, func(first *Snapshot) { a.facts = slices.Clone(a.sampled(first)) })
		if c.precedence.await(a.facts); len(a.facts) == 0 {
			a.sampled = nil
		}
	}
	if !isClosed(c.o.Cut) || !hasWindowLeft {
		c.precedence.await(a.all)
	}
	c.precedence = nil
	if !hasWindowLeft {
		return nil
	}
	return c.o.Cut
}

// dropWindow discards the open requests, which have been cancelled, and leaves the known facts without a window.
func (c *Collection) dropWindow(s *Snapshot, open int) {
	for range open {
		<-c.done
		c.progress(1, 0)
	}
	c.forgetLast()
	s.Window, c.blind, c.WasCut = 0, nil, true
	for _, p := range c.late {
		p.again, p.open = false, 0
		for _, t := range p.job.tasks() {
			t.keepOneSample()
		}
	}
}

// keepOneSample leaves no two samples of counters, since a rate over the moment between them is noise. The first scrape
// stands in for the last; other counters are read again. Two lists stay: what changed between them is no rate.
func (t *task) keepOneSample() {
	for first, r := range t.requests {
		if r.Sample != First || r.Verb == List {
			continue
		}
		r.Sample = Last
		last := slices.IndexFunc(t.requests, func(other Request) bool { return other.Key() == r.Key() })
		if last < 0 {
			continue
		}
		if isCompared(r) {
			t.answers[last] = t.answers[first]
		}
		t.answers[first] = Answered{Gap: notYet}
	}
}
