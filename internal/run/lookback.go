package run

import (
	"cmp"
	"context"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
	"github.com/ktriage/ktriage/internal/report"
)

// recall reads from counters and objects what happened before the window. A run looks
// back at least to the previous one, so that nothing falls between the two.
func (s Spec) recall(ctx context.Context, r Result) Result {
	if s.Loose {
		return Result{}
	}
	src, opts := s.open(lookBackTag, answering(lookback.Start{Seconds: s.LookBack.Seconds(), Previous: s.Previous}))
	start, _ := lookback.Given.One(collectors.Collect(context.WithoutCancel(ctx), src, s.Started, 0, opts, lookback.Given).Snapshot)
	since := s.Started.Add(-cmp.Or(s.LookBack, seconds(start.Seconds), lookback.Default))
	if at := start.Previous.At(); !at.IsZero() && at.Before(since) {
		since = at
	}
	if s.Node && start.Previous == nil { // a node has no counters; its logs tell the past
		return Result{}
	}
	state := start.Previous.AdvanceStored(since, s.stored(ctx, r.Snapshot, since), lookback.Read(r.Snapshot)).Observe(r.Snapshot, since)
	return Result{LookBack: &report.LookBack{Since: since.UTC().Truncate(time.Second), State: state}}
}
