package collectors

import "slices"

// A pending fact is one that is being collected.
type pending struct {
	fact  Any
	needs map[string]bool // all facts that it is made from, however indirectly

	urgency int        // how many facts are asked by what it says, however indirectly
	unknown int        // how many of those that it needs itself are not known yet
	waiting []*pending // those that need this one themselves
	late    bool       // it is derived from what is known only after the window

	job   *job // of a fact whose needs are known
	open  int  // requests that are not answered yet
	again bool // its last look is being taken
}

// plan lists the facts that can be asked at once. The others follow from
// these, as each becomes known. Those that are known already are not asked again.
func plan(facts []Any, known func(Any) bool) []*pending {
	all := map[string]*pending{}
	var ready []*pending
	var remember func(p *pending, f Any)
	remember = func(p *pending, f Any) {
		p.needs[f.Name()] = true
		for _, n := range f.Requires() {
			remember(p, n)
		}
	}
	var visit func(Any) *pending
	visit = func(f Any) *pending {
		if p := all[f.Name()]; p != nil {
			return p
		}
		p := &pending{fact: f, needs: map[string]bool{}}
		all[f.Name()] = p
		for _, n := range f.Requires() {
			if known(n) {
				remember(p, n)
				continue
			}
			q := visit(n)
			if slices.Contains(q.waiting, p) {
				continue // named twice
			}
			q.waiting = append(q.waiting, p)
			p.unknown++
			p.needs[n.Name()] = true
			for name := range q.needs {
				p.needs[name] = true
			}
		}
		if p.unknown == 0 {
			ready = append(ready, p)
		}
		return p
	}
	for _, f := range facts {
		if !known(f) {
			visit(f)
		}
	}
	for _, p := range all {
		if !p.fact.Asks() {
			continue
		}
		for name := range p.needs {
			if q := all[name]; q != nil {
				q.urgency++
			}
		}
	}
	return ready
}

// known notes that the fact is, and returns those that waited for it alone.
func (p *pending) known() []*pending {
	var out []*pending
	for _, w := range p.waiting {
		w.late = w.late || p.isLate()
		if w.unknown--; w.unknown == 0 {
			out = append(out, w)
		}
	}
	return out
}

// isLate reports whether the fact is known only after the window: it looks
// twice, or is derived from what does.
func (p *pending) isLate() bool {
	asks := false
	for _, t := range p.job.tasks() {
		for _, r := range t.requests {
			asks = true
			if r.Sample == Last {
				return true
			}
		}
	}
	return p.late && !asks
}

// looks reports whether the fact takes two samples, and whether any of its targets
// returned the first.
func (p *pending) looks() (twice, seen bool) {
	for _, t := range p.job.tasks() {
		first, answered := false, true
		for i, r := range t.requests {
			twice = twice || r.Sample == Last
			first = first || r.Sample == First
			answered = answered && (r.Sample != First || t.answers[i].Gap == nil)
		}
		seen = seen || first && answered
	}
	return twice, twice && seen
}
