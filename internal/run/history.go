package run

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
)

// A History is a source that can answer for an earlier window.
type History interface {
	Back(time.Duration)
	History(ctx context.Context, scrape collectors.Request, of collectors.Component, period time.Duration) (lookback.History, *collectors.Gap)
}

// lookBack is how long before now it is looked whether trouble was there already:
// the alerts that others ship wait for 5 to 20 minutes before they fire.
const lookBack = 20 * time.Minute

// lasting tells of trouble that was found in metrics for how long it has lasted: the
// same checks judge the window before, and the one before that, as an alert's "for"
// would, as long as they find the same.
func lasting(ctx context.Context, c *collectors.Collection, past History, cs []*checks.Check, tuning checks.Tuning, findings []checks.Finding) []checks.Finding {
	window := c.Snapshot.Window
	type trouble struct {
		check  checks.ID
		target string
	}
	of := func(f checks.Finding) trouble { return trouble{f.Check, f.Target.String()} }
	// A history is for how long it was found, and whether a window before it was
	// judged and well.
	type history struct {
		long        time.Duration
		open, ended bool
	}
	known := map[trouble]*history{}
	for back := window; ctx.Err() == nil && back < max(lookBack, 2*window); back += window {
		past.Back(back)
		then, fresh := c.Again(ctx)
		measured := func(e checks.Evidence) bool { return fresh[e.Fact] }
		if back == window {
			for _, f := range findings {
				if f.Status.Bad() && slices.ContainsFunc(f.Evidence, measured) {
					known[of(f)] = &history{long: window, open: true}
				}
			}
		}
		judged := map[trouble]checks.Status{}
		for _, f := range checks.RunWith(then, cs, tuning) {
			judged[of(f)] = f.Status
		}
		open := false
		for t, h := range known {
			switch s, ok := judged[t]; {
			case !h.open:
			case ok && s.Bad():
				h.long += window
				open = true
			default: // well, or nobody knows
				h.open, h.ended = false, ok && (s == checks.OK || s == checks.Info)
			}
		}
		if !open {
			break
		}
	}
	past.Back(0)
	for i, f := range findings {
		h := known[of(f)]
		switch {
		case h == nil || !f.Status.Bad():
		case h.ended && h.long == window:
			findings[i].Revise().Note(checks.NoteTime, "this was not seen in the %s before this run", checks.Span(window))
		case h.ended:
			findings[i].Revise().Note(checks.NoteTime, "this has lasted for %s", checks.Span(h.long))
		case h.long > window:
			findings[i].Revise().Note(checks.NoteTime, "this has lasted for at least %s", checks.Span(h.long))
		}
	}
	return findings
}

// storedTimeout bounds the range queries of the look-back. A week of an API server's requests takes some seconds.
const storedTimeout = 10 * time.Second

// stored returns what Prometheus has of the look-back. An instance whose query fails is left to its logs.
func (s Spec) stored(ctx context.Context, snap *collectors.Snapshot, since time.Time) (all lookback.History) {
	if s.Past == nil && s.Replay == nil {
		return all
	}
	if s.Replay == nil {
		var mu sync.Mutex
		var wg sync.WaitGroup
		for instance, scrape := range lookback.Scrapes(snap) {
			wg.Go(func() {
				h, _ := s.Past.History(ctx, scrape, instance.Component, s.Started.Sub(since))
				mu.Lock()
				defer mu.Unlock()
				all.Add(instance, h)
			})
		}
		wg.Wait()
	}
	src, opts := s.open(lookBackTag, answering(all))
	all, _ = lookback.Stored.One(collectors.Collect(context.WithoutCancel(ctx), src, s.Started, 0, opts, lookback.Stored).Snapshot)
	return all
}
