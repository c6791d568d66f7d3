package watch

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// The facts of the cheap rounds.
var (
	// layoutFacts say whom to sample. They are taken from the last diagnosis.
	layoutFacts = []collectors.Any{cluster.Instances, etcd.Members, apiserver.Instances, webhooks.Conversions, webhooks.Extensions}
	fastFacts   = []collectors.Any{lookback.Etcd, etcd.ServerMetrics, apiserver.Readyz, leases.Leases}
	// slowFacts cost the API server more: its /metrics has megabytes.
	slowFacts = []collectors.Any{lookback.APIServer, webhooks.Backends}
)

const (
	// slowEvery is short enough for the look-back to date what grew between two samples.
	slowEvery = 30 * time.Second
	// pulseTimeout keeps a server that hangs from delaying the next sample of the others.
	pulseTimeout = 6 * time.Second
)

// signs are values that stay the same while nothing happens, by name.
type signs map[string]string

const noResponse = "no response"

// sample takes one cheap sample. Either source may be nil.
func sample(ctx context.Context, api, node collectors.Source, at time.Time, layout *collectors.Snapshot, slow bool) (signs, []lookback.Reading) {
	ctx, cancel := context.WithTimeout(ctx, pulseTimeout)
	defer cancel()
	start := func(src collectors.Source, known *collectors.Snapshot, facts ...collectors.Any) <-chan *collectors.Snapshot {
		c := make(chan *collectors.Snapshot, 1)
		if src == nil {
			facts = nil
		}
		go func() {
			c <- collectors.Collect(ctx, once{src}, at, 0, collectors.Options{Known: known}, facts...).Snapshot
		}()
		return c
	}
	facts, podFacts := fastFacts, []collectors.Any(nil)
	if slow {
		facts, podFacts = append(slowFacts[:len(slowFacts):len(slowFacts)], fastFacts...), []collectors.Any{cluster.Instances}
	}
	main, pods, local := start(api, layout, facts...), start(api, nil, podFacts...), start(node, nil, host.Health)

	out, s := signs{}, <-main
	read(out, s, etcd.ServerMetrics, func(m etcd.Server) any { return [2]bool{m.HasLeader, m.IsLeader} })
	read(out, s, apiserver.Readyz, func(h apiserver.Health) any { return h.OK })
	read(out, s, leases.Leases, func(h leases.Held) any {
		for _, l := range h.Leases {
			if l.Core() {
				out["lease "+l.ID()] = fmt.Sprint(l.Holder, l.Fresh(h.At))
			}
		}
		return nil
	})
	read(out, s, webhooks.Backends, func(backends map[string]webhooks.Backend) any {
		without := map[string]bool{}
		for name, b := range backends {
			if b.Ready == 0 {
				without[name] = true
			}
		}
		return without
	})
	read(out, <-pods, cluster.Instances, func(instances []cluster.Instance) any {
		for _, i := range instances {
			out["pod "+i.Pod] = fmt.Sprint(i.Ready, i.Restarts)
		}
		return len(instances)
	})
	read(out, <-local, host.Health, func(endpoints []host.Endpoint) any {
		for _, e := range endpoints {
			out["health "+string(e.Role)] = fmt.Sprint(e.Healthy())
		}
		return nil
	})
	return out, lookback.Read(s)
}

// read adds a sign for each target of a fact that was collected. Why one does not respond is left out, as it varies.
func read[T any](out signs, s *collectors.Snapshot, f *collectors.Fact[T], sign func(T) any) {
	answers, _ := f.Answers(s)
	for _, a := range answers {
		value := noResponse
		if a.Gap == nil {
			value = fmt.Sprint(sign(a.Value))
		}
		out[f.ID+" "+a.Target.String()] = value
	}
}

// once turns the two samples of a window into a single request that does not wait.
type once struct{ collectors.Source }

func (o once) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.Sample == collectors.First {
		return nil, collectors.Gapf(collectors.NotAsked, "only one sample was taken")
	}
	r.Sample = collectors.Once
	return o.Source.Fetch(ctx, r)
}

// A trigger decides which changes call for a diagnosis. One sign that keeps changing
// is heard less and less often, and does not delay the others.
type trigger map[string]*sign

type sign struct {
	value   string
	seen    time.Time
	changed time.Time // when it first differed from what the last diagnosis saw; zero if it has not
	fired   time.Time
	pause   time.Duration // after fired
}

const (
	firstPause = 5 * time.Second
	// forgetSign is longer than any pace. A sign that was calm for as long starts afresh.
	forgetSign = 2 * maxPace
)

// note records a sample. A sign's first value is no change, unless it is the lack of a response:
// the target may have failed since the diagnosis that found it.
func (t trigger) note(now time.Time, values signs) {
	for name, v := range values {
		s := t[name]
		if s == nil {
			s = &sign{value: v}
			if v == noResponse {
				s.changed = now
			}
			t[name] = s
		}
		if s.value != v && s.changed.IsZero() {
			s.changed = now
		}
		s.value, s.seen = v, now
	}
	maps.DeleteFunc(t, func(_ string, s *sign) bool { return now.Sub(s.seen) > forgetSign })
}

// due reports whether a change calls for a diagnosis now.
func (t trigger) due(now time.Time) bool {
	for _, s := range t {
		if !s.changed.IsZero() && now.Sub(s.fired) >= s.pause {
			return true
		}
	}
	return false
}

// fire marks all changes as diagnosed by a run between two times. It returns the time of the first, or else from.
func (t trigger) fire(from, to time.Time) time.Time {
	first := from
	for _, s := range t {
		if s.changed.IsZero() {
			continue
		}
		if s.changed.Sub(s.fired) > s.pause+settle {
			s.pause = 0
		}
		first = chrono.Earlier(first, s.changed)
		s.changed, s.fired, s.pause = time.Time{}, to, min(maxPace, max(firstPause, 2*s.pause))
	}
	return first
}
