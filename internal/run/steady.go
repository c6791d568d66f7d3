package run

import (
	"context"
	"math"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/load"
)

// steadyLead is the time for the requests that come before a watch.
const steadyLead = 500 * time.Millisecond

// withSteadyWrites returns a source that also answers [load.SteadyWrites], with watches that end with the window.
// The window begins now. A replay has the answer in its capture.
func (s Spec) withSteadyWrites(src collectors.Source) collectors.Source {
	if s.Replay != nil {
		return src
	}
	end := time.Now().Add(s.Window)
	urgent := sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		r.Urgency = math.MaxInt32 // a watch that waits for its turn would outlast the window
		return src.Fetch(ctx, r)
	})
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		names, ok := strings.CutPrefix(r.URL, load.SteadyURL)
		if !ok {
			return src.Fetch(ctx, r)
		}
		if time.Until(end) < sampleSpan {
			return nil, collectors.Gapf(collectors.OutOfScope, "too little of the window is left for a watch")
		}
		if err := Sleep(ctx, time.Until(end)-sampleSpan-steadyLead); err != nil {
			return nil, err
		}
		watching, cancel := context.WithDeadline(ctx, end)
		defer cancel()
		changes := load.WatchSteady(watching, strings.Split(names, ","), load.Options{Source: urgent, Span: sampleSpan})
		return answering(load.Watched{WindowSeconds: s.Window.Seconds(), Resources: changes}).Fetch(ctx, r)
	})
}

// fromSteady runs [load.FromSteady] with the spec's source and recorder.
func (s Spec) fromSteady(ctx context.Context, snap *collectors.Snapshot) *load.Survey {
	ctx, cancel := s.bound(ctx, followUpTimeout)
	defer cancel()
	src, opts := s.open(steadyTag, s.Source)
	return load.FromSteady(ctx, snap, load.Options{Source: src, Recorder: opts.Recorder})
}
