// Package rounds lets looks at a cluster follow one another: where one ends the
// next begins, so that after the first none has to wait for a window to pass,
// and each server is asked once a round.
package rounds

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// A Source answers the first of a request's two looks out of what was seen in
// an earlier round, and asks another Source for all else. It is safe for use by
// several goroutines, one round at a time.
type Source struct {
	from collectors.Source

	mu    sync.Mutex
	round int
	at    time.Time                   // when the round began
	back  time.Duration               // how old a first look should be
	seen  map[string][]look           // by what both looks have in common, oldest first
	want  map[string][]metrics.Select // all that was ever wanted of a scrape
	twice map[string]bool             // what is looked at a second time, too
	gaps  map[string]error            // of this round
}

// A look is one answer to a request.
type look struct {
	at    time.Time
	round int
	want  []metrics.Select // what a scrape was cut to
	pages map[string]page  // of a list, by their tokens; else one, without
}

type page struct {
	reply collectors.Reply // without its body
	body  []byte           // gzipped: a scrape shrinks to a twentieth
}

// New makes a Source of another. The first round asks that for both looks.
func New(from collectors.Source) *Source {
	return &Source{from: from, seen: map[string][]look{}, want: map[string][]metrics.Select{}, twice: map[string]bool{}}
}

// Use replaces the source between two rounds. Earlier samples are kept.
func (s *Source) Use(from collectors.Source) { s.from = from }

// Begin starts a round. Its first looks are the youngest that are as old as back,
// or else the oldest there are.
func (s *Source) Begin(at time.Time, back time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.round++
	s.at, s.back, s.gaps = at, back, map[string]error{}
}

// Keep is for how long looks are kept, at least: what is older is let go as soon
// as a younger one is old enough. A process that stopped answering is held
// against the last that it said for as long.
const Keep = 30 * time.Second

// forget is when a look tells nothing about now any more.
const forget = 5 * time.Minute

// Fetch answers as collectors.Source says.
//
// The one look of a round is taken when the first is asked for. So who does not
// answer has neither: what he said in an earlier round must not pass for now.
func (s *Source) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	key := both(r)
	s.mu.Lock()
	s.want[key] = metrics.Merge(s.want[key], r.Want)
	r.Want = s.want[key]
	s.twice[key] = s.twice[key] || r.Sample == collectors.Last || r.Verb == collectors.Scrape
	first, twice, gap := s.round <= 1, s.twice[key], s.gaps[key]
	s.mu.Unlock()
	switch {
	case r.Sample == collectors.Once:
		if !first {
			r.After = 0
		}
		return s.from.Fetch(ctx, r)
	case first:
		return s.ask(ctx, key, r)
	}
	r.After = 0 // the window has passed already
	switch {
	case !twice:
		return s.from.Fetch(ctx, r)
	case r.Sample == collectors.Last:
		if gap != nil {
			return nil, gap
		}
		if reply, ok := s.now(key, r); ok {
			return reply, nil
		}
		return s.ask(ctx, key, r)
	case r.Page == "":
		reply, err := s.ask(ctx, key, r)
		if err != nil {
			s.mu.Lock()
			s.gaps[key] = err
			s.mu.Unlock()
			return nil, err
		}
		reply.Body.Close()
	}
	return s.earlier(key, r)
}

// both is what the two looks at one thing have in common.
func both(r collectors.Request) string {
	r.Sample = collectors.Once
	return r.Key()
}

// ask passes a request on, and keeps the answer.
func (s *Source) ask(ctx context.Context, key string, r collectors.Request) (*collectors.Reply, error) {
	reply, err := s.from.Fetch(ctx, r)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	var text bytes.Buffer
	if r.Verb == collectors.Scrape {
		set, err := metrics.Parse(reply.Body, r.Want)
		if err != nil {
			return nil, collectors.AsGap(fmt.Errorf("read metrics of %s: %w", reply.From, err), collectors.Malformed)
		}
		set.WriteTo(&text)
	} else if _, err := io.Copy(&text, reply.Body); err != nil {
		return nil, collectors.AsGap(fmt.Errorf("read reply of %s: %w", reply.From, err), collectors.Malformed)
	}
	kept := *reply
	kept.Body = nil
	s.keep(key, r, page{kept, pack(text.Bytes())})
	out := *reply
	out.Body = io.NopCloser(&text)
	return &out, nil
}

// keep adds a page to the looks at what it is of, and lets go of those that are
// of no use any more.
func (s *Source) keep(key string, r collectors.Request, p page) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.seen[key]
	if r.Page != "" && len(all) > 0 {
		all[len(all)-1].pages[r.Page] = p
		return
	}
	l := look{at: p.reply.At, round: s.round, want: r.Want, pages: map[string]page{r.Page: p}}
	all = append(all, l)
	for len(all) > 1 && l.at.Sub(all[1].at) >= Keep {
		all = all[1:]
	}
	s.seen[key] = slices.Clone(all)
}

// now answers a last look by what this round has seen already.
func (s *Source) now(key string, r collectors.Request) (*collectors.Reply, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.seen[key]
	if len(all) == 0 {
		return nil, false
	}
	l := all[len(all)-1]
	p, ok := l.pages[r.Page]
	if !ok || l.round != s.round || !metrics.Covers(l.want, r.Want) {
		return nil, false
	}
	reply, err := p.open()
	return reply, err == nil
}

// earlier answers a first look by what an earlier round has seen.
func (s *Source) earlier(key string, r collectors.Request) (*collectors.Reply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var l look
	for _, x := range slices.Backward(s.seen[key]) {
		if x.round == s.round {
			continue
		}
		if s.at.Sub(x.at) > forget {
			break
		}
		l = x
		if s.at.Sub(x.at) >= s.back {
			break
		}
	}
	p, ok := l.pages[r.Page]
	if !ok {
		return nil, collectors.Gapf(collectors.NotAsked, "%s was not looked at before", r.URL)
	}
	reply, err := p.open()
	if err != nil {
		return nil, collectors.Gapf(collectors.Bug, "%s: cannot read the cached reply: %v", r.URL, err)
	}
	for _, w := range l.want {
		reply.Families = append(reply.Families, w.Name)
	}
	return reply, nil
}

func (p page) open() (*collectors.Reply, error) {
	body, err := gzip.NewReader(bytes.NewReader(p.body))
	if err != nil {
		return nil, err
	}
	out := p.reply
	out.Body = body
	return &out, nil
}

func pack(b []byte) []byte {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed) // the level is one that there is
	w.Write(b)
	w.Close()
	return out.Bytes()
}
