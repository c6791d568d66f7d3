package collectors

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors/metrics"
)

// Options of Collect.
type Options struct {
	Recorder Recorder            // keeps what was asked and got; may be nil
	Progress func(done, all int) // told as requests are answered; may be nil
	Value    map[string]int      // how much is judged by facts, by their names: who has a budget spends it so

	// Known holds facts that are taken as they are instead of being collected; may be nil.
	Known *Snapshot

	// Preview is called with the facts known so far whenever PreviewAt delivers.
	// It must not keep the snapshot. Set both or neither.
	Preview   func(*Snapshot)
	PreviewAt <-chan time.Time

	// Ahead are the facts that are awaited at first, with all that they need; without any, all are. The source may defer the others.
	Ahead []Any
	// Sampled is called like Preview when the awaited facts have their first sample, if a window is left to wait for.
	// It returns the facts to await next, and is called again if it returns any. It may be nil.
	Sampled func(*Snapshot) (await []Any)
	// Cut, once closed, ends the collection as soon as the awaited facts have their first sample. The snapshot then
	// has no window, and lacks the facts that were not known yet. It may be nil.
	Cut <-chan struct{}
}

// Collect gathers the facts, and all that they need, into a snapshot. What
// could not be learned is in it as gaps: Collect does not fail, and it returns
// early only as fast as the source does when ctx ends.
//
// A fact is asked as soon as all that it needs is known, so that what is slow
// delays only what follows from it. The requests of facts that become ready
// together are put together, each key is fetched once, and its reply serves
// all. Requests of the Last sample are put off to the end, so that everything
// else is collected inside the window.
//
// A window of 0 is one look: metrics are not read twice to compare nothing. Each
// time costs the process that serves them some milliseconds of processor time.
func Collect(ctx context.Context, src Source, at time.Time, window time.Duration, o Options, facts ...Any) *Collection {
	c := &Collection{
		src: src, o: o, kept: map[string]*exchange{}, done: make(chan *exchange), folding: new(sync.RWMutex),
		Snapshot: &Snapshot{At: at, Window: window, answers: map[string]any{}}, precedence: newPrecedence(o.Ahead),
	}
	if o.Known != nil {
		maps.Copy(c.Snapshot.answers, o.Known.answers)
	}
	c.gather(ctx, c.Snapshot, facts)
	c.close(ctx, c.Snapshot)
	return c
}

// A Collection is a Snapshot with what it takes to extend its window.
type Collection struct {
	Snapshot *Snapshot
	WasCut   bool // see Options.Cut

	src   Source
	o     Options
	seen  bool                 // a first look was answered
	blind []*pending           // facts whose last look waits for that
	late  []*pending           // facts over the window, and facts derived from them; each after what it needs
	kept  map[string]*exchange // by key, for others to share
	done  chan *exchange       // those that are answered

	settled  []*pending     // all facts that have their first answers
	previous *previousLooks // nil except during Extend

	precedence *precedence // nil once nothing is deferred

	folding *sync.RWMutex // read-locked while an object is folded; see preview

	answered, asked int
	closed          bool // a second scrape has come
}

// Extend looks once more when the given time has passed since the first look,
// and returns the snapshot over that longer window. All that does not depend
// on the window stays as it was. A scrape that times out leaves the previous one in its place,
// and the snapshot then keeps the shorter window.
func (c *Collection) Extend(ctx context.Context, window time.Duration) *Snapshot {
	s := *c.Snapshot
	s.Window, s.answers = window, maps.Clone(s.answers)
	c.previous = &previousLooks{exchanges: maps.Clone(c.kept)}
	c.forgetLast()
	c.close(ctx, &s)
	if c.previous.isUsed.Load() {
		s.Window = c.Snapshot.Window
	}
	c.Snapshot, c.previous = &s, nil
	return &s
}

// forgetLast makes the last looks be taken anew.
func (c *Collection) forgetLast() {
	maps.DeleteFunc(c.kept, func(_ string, e *exchange) bool { return e.req.Sample == Last })
}

// Again looks at both ends of the window once more, at metrics alone, and returns
// what is known then and which facts are new. The collection stays as it was. It is
// for a source that can be asked for what was earlier.
func (c *Collection) Again(ctx context.Context) (*Snapshot, map[string]bool) {
	again := *c
	again.o.Recorder, again.o.Progress = nil, nil
	again.kept = maps.Clone(c.kept)
	for k, e := range again.kept {
		if isCompared(e.req) {
			delete(again.kept, k)
		}
	}
	s := *c.Snapshot
	s.answers = maps.Clone(s.answers)
	var todo []*exchange
	for _, p := range c.late {
		todo = again.want(p, todo, isCompared)
	}
	again.begin(ctx, s.Window, todo)
	for range todo {
		again.deliver(<-again.done)
	}
	fresh := map[string]bool{}
	for _, p := range c.late {
		name := p.fact.Name()
		for _, t := range p.job.tasks() {
			fresh[name] = fresh[name] || slices.ContainsFunc(t.requests, isCompared)
		}
		for n := range p.needs {
			fresh[name] = fresh[name] || fresh[n]
		}
		if fresh[name] {
			s.answers[name] = p.job.finish(s.only(p.needs))
		}
	}
	return &s, fresh
}

// More gathers facts beside those that are known, over a window of its own, and
// returns the snapshot of all. It is for what is worth asking only by what is
// known. Nothing is asked again, and Extend looks again at these alone.
func (c *Collection) More(ctx context.Context, window time.Duration, facts ...Any) *Snapshot {
	s := *c.Snapshot
	s.Window, s.answers = window, maps.Clone(s.answers)
	c.late = nil
	if c.Snapshot.Window == 0 {
		c.forgetLast() // it was the only one, and would come before the first
	}
	c.gather(ctx, &s, facts)
	c.close(ctx, &s)
	c.Snapshot = &s
	return &s
}

// gather answers all but the last looks.
func (c *Collection) gather(ctx context.Context, s *Snapshot, facts []Any) {
	ready := plan(facts, func(f Any) bool { _, ok := s.answers[f.Name()]; return ok })
	due := isFirst
	if s.Window == 0 {
		due = func(r Request) bool { return isFirst(r) && !isCompared(r) }
	}
	ctx, abandon := context.WithCancel(ctx)
	defer abandon()
	var todo []*exchange
	awaited := c.await(facts)
	for open := 0; ; {
		var settled []*pending
		for len(ready) > 0 {
			p := ready[0]
			ready = ready[1:]
			p.job = p.fact.prepare(s.only(p.needs))
			todo = c.want(p, todo, due)
			if p.open == 0 {
				settled = append(settled, p)
				ready = append(ready, c.settle(s, p)...)
			}
		}
		for _, p := range settled {
			todo = c.lookAgain(p, todo)
		}
		open += len(todo)
		c.begin(ctx, s.Window, todo)
		todo = nil
		cut := c.offerCut(s, awaited)
		if open == 0 && !isClosed(cut) {
			return
		}
		e := c.next(s, cut)
		if e == nil {
			abandon()
			c.dropWindow(s, open)
			return
		}
		open--
		for _, p := range c.deliver(e) {
			if p.again { // this was its last look
				continue
			}
			ready = append(ready, c.settle(s, p)...)
			todo = c.lookAgain(p, todo)
		}
	}
}

func isFirst(r Request) bool { return r.Sample != Last }
func isLast(r Request) bool  { return r.Sample == Last }

// isCompared reports whether r is one of two looks at the same metrics.
func isCompared(r Request) bool { return r.Verb == Scrape && r.Sample != Once }

// lookAgain adds the last looks of a fact whose first are done. They wait for
// the window themselves, and nothing else has to. As long as no first look of
// the run was answered, there may be nothing to wait for.
func (c *Collection) lookAgain(p *pending, todo []*exchange) []*exchange {
	twice, seen := p.looks()
	if !twice {
		return todo
	}
	c.blind = append(c.blind, p)
	if c.seen = c.seen || seen; !c.seen {
		return todo
	}
	for _, p := range c.blind {
		p.again = true
		todo = c.want(p, todo, isLast)
	}
	c.blind = nil
	return todo
}

// close takes what last looks are missing, and finishes the facts that waited
// for them.
func (c *Collection) close(ctx context.Context, s *Snapshot) {
	window := s.Window
	if !c.seen {
		window = 0
	}
	due := isLast
	if c.WasCut && s.Window == 0 { // the first scrapes stand in
		due = func(r Request) bool { return isLast(r) && !isCompared(r) }
	}
	var todo []*exchange
	for _, p := range c.late {
		if !p.again {
			todo = c.want(p, todo, due)
		}
		p.again = false // for the next time
	}
	c.begin(ctx, window, todo)
	for range todo {
		c.deliver(<-c.done)
	}
	for _, p := range c.late {
		s.answers[p.fact.Name()] = p.job.finish(s.only(p.needs))
	}
	s.timings, s.samplings = c.apiTimings(), c.samplings()
}

// settle makes the answers of a fact, if they do not depend on the window, and
// returns the facts that waited for it alone.
func (c *Collection) settle(s *Snapshot, p *pending) []*pending {
	c.settled = append(c.settled, p)
	if p.isLate() {
		c.late = append(c.late, p)
		// A fact that is asked by what this one says finds a gap, not a value
		// that is about to change.
		s.answers[p.fact.Name()] = Gapf(Bug, "%s is known only after the window; no fact can be asked by it", p.fact.Name())
	} else {
		s.answers[p.fact.Name()] = p.job.finish(s.only(p.needs))
	}
	return p.known()
}

// want adds those requests of a fact that are due to the exchanges, and returns
// todo with the new ones.
func (c *Collection) want(p *pending, todo []*exchange, due func(Request) bool) []*exchange {
	for _, t := range p.job.tasks() {
		for i, r := range t.requests {
			if !due(r) {
				continue
			}
			r.Awaited = c.precedence.signal(p.fact, r)
			e, isNew := c.exchange(r)
			if isNew {
				todo = append(todo, e)
			}
			u := &user{fact: p, task: t, index: i}
			if e.answered() {
				u.take(e.answer)
				continue
			}
			e.users = append(e.users, u)
			if !e.begun {
				e.req.Urgency = max(e.req.Urgency, p.urgency)
				e.req.Value = max(e.req.Value, c.o.Value[p.fact.Name()])
				if r.Sample != Once {
					e.req.Urgency = max(e.req.Urgency, 1)
				}
			}
			p.open++
		}
	}
	return todo
}

// exchange returns that of a request, and whether it is new. One that has
// begun can be shared if it brings all that is wanted. A list gets a new one,
// which asks again only if the objects were too many to keep.
func (c *Collection) exchange(r Request) (e *exchange, isNew bool) {
	key := r.Key()
	before := c.kept[key]
	switch {
	case before == nil:
	case !before.begun:
		before.req.Want = metrics.Merge(before.req.Want, r.Want)
		return before, false
	case r.Verb != List && metrics.Covers(before.req.Want, r.Want):
		return before, false
	}
	e = &exchange{req: r, after: before, done: make(chan struct{})}
	if before != nil {
		// A recording keeps the last reply: it must serve the earlier users too.
		e.req.Want = metrics.Merge(before.req.Want, r.Want)
	}
	c.kept[key] = e
	return e, true
}

// begin carries out exchanges. Each is sent to c.done when it is answered.
func (c *Collection) begin(ctx context.Context, window time.Duration, todo []*exchange) {
	c.progress(0, len(todo))
	for _, e := range todo {
		e.begun, e.req.After = true, window
		go func() {
			c.answer(ctx, e)
			close(e.done)
			c.done <- e
		}()
	}
}

// deliver gives an answer to those who share it, and returns the facts whose
// requests are all answered.
func (c *Collection) deliver(e *exchange) []*pending {
	c.progress(1, 0)
	if isLast(e.req) && isCompared(e.req) && e.answer.Gap == nil {
		c.closed = true
	}
	var out []*pending
	for _, u := range e.users {
		u.take(e.answer)
		if u.fact.open--; u.fact.open == 0 {
			out = append(out, u.fact)
		}
	}
	e.users = nil
	return out
}

func (c *Collection) progress(done, more int) {
	c.answered += done
	c.asked += more
	if c.o.Progress != nil {
		c.o.Progress(c.answered, c.asked)
	}
}
