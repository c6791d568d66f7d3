package collectors_test

import (
	"context"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// stalling answers only what is awaited, and no second sample.
type stalling struct{ *fake }

func (s stalling) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.Sample == collectors.Last {
		<-ctx.Done()
	}
	select {
	case <-r.Awaited:
	case <-ctx.Done():
	}
	return s.fake.Fetch(ctx, r)
}

func TestACutWaitsOnlyForTheAwaitedFacts(t *testing.T) {
	state, cause, other := scrape("state", "up"), get("cause", "kube:/cause"), get("other", "kube:/other")
	src := stalling{&fake{answers: map[string]func(collectors.Request) (*collectors.Reply, error){
		"scrape kube:/metrics": says("up 1\n"), "get kube:/cause": says("why"), "get kube:/other": says("else"),
	}}}
	cut, calls := make(chan struct{}), 0
	sampled := func(s *collectors.Snapshot) []collectors.Any {
		if calls++; calls == 1 {
			return []collectors.Any{cause}
		}
		if !s.Has(cause) {
			t.Error("called again before the awaited fact was known")
		}
		close(cut)
		return nil
	}
	opts := collectors.Options{Ahead: []collectors.Any{state}, Sampled: sampled, Cut: cut}
	c := collectors.Collect(t.Context(), src, time.Unix(100, 0), time.Hour, opts, state, cause, other)
	if !c.WasCut || c.Snapshot.Window != 0 {
		t.Errorf("cut: got %t with a window of %s", c.WasCut, c.Snapshot.Window)
	}
	if got, gap := state.One(c.Snapshot); got != 1 || gap != nil {
		t.Errorf("got %v and %v, want the first scrape as the only one", got, gap)
	}
	if _, gap := other.One(c.Snapshot); c.Snapshot.Has(other) || gap.Reason != collectors.NotAsked {
		t.Errorf("got %v for the abandoned fact, want it left out", gap)
	}
}

// windowed answers a second sample only after the cut.
type windowed struct {
	*fake
	cut chan struct{}
}

func (w windowed) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.Sample == collectors.Last {
		<-w.cut
	}
	return w.fake.Fetch(ctx, r)
}

func TestACutLeavesOneSampleOfKernelCounters(t *testing.T) {
	answered := &collectors.Fact[[2]bool]{
		ID: "counters", Targets: collectors.Single(self), Partial: true,
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{
				{Verb: collectors.Get, URL: "host:/load", Sample: collectors.First},
				{Verb: collectors.Get, URL: "host:/load", Sample: collectors.Last},
			}
		},
		Read: func(rs []collectors.Answered) ([2]bool, error) {
			return [2]bool{rs[0].Gap == nil, rs[1].Gap == nil}, nil
		},
	}
	src := windowed{&fake{answers: map[string]func(collectors.Request) (*collectors.Reply, error){
		"get host:/load": says("1"),
	}}, make(chan struct{})}
	opts := collectors.Options{Cut: src.cut, Sampled: func(*collectors.Snapshot) []collectors.Any {
		close(src.cut)
		return nil
	}}
	c := collectors.Collect(t.Context(), src, time.Unix(100, 0), time.Hour, opts, answered)
	if got, _ := answered.One(c.Snapshot); !c.WasCut || got != [2]bool{false, true} {
		t.Errorf("cut: %t, first and last sample: %v; want a cut with only the last", c.WasCut, got)
	}
}
