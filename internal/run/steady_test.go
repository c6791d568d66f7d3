package run

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// trickling plays a stage whose ConfigMaps have been updated once a second for an hour, on the clock of a synctest bubble.
type trickling struct {
	*stage
	began   time.Time
	nodes   int
	objects []sample.Object // what a watch sees

	mu      sync.Mutex
	watches []time.Duration // when each ended
}

func (c *trickling) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.Sample == collectors.Last {
		if err := Sleep(ctx, time.Until(c.began.Add(r.After))); err != nil {
			return nil, err
		}
	}
	switch {
	case r.Verb == sample.Watch:
		if err := Sleep(ctx, r.After); err != nil {
			return nil, err
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.watches = append(c.watches, time.Since(c.began))
		return answering(sample.Changes{Seconds: r.After.Seconds(), Events: 5, Objects: c.objects}).Fetch(ctx, r)
	case r.Verb == collectors.Scrape && r.URL == "kube:/metrics":
		started := c.began.Add(-time.Hour)
		text := fmt.Sprintf(`process_start_time_seconds %d
apiserver_request_total{code="200",group="",resource="configmaps",verb="PATCH"} %.0f
apiserver_response_sizes_sum{group="",resource="configmaps",verb="GET"} 1
apiserver_resource_objects{group="",resource="nodes"} %d
`, started.Unix(), time.Since(started).Seconds(), c.nodes)
		return &collectors.Reply{At: time.Now(), Status: 200, From: r.URL, Body: io.NopCloser(strings.NewReader(text))}, nil
	}
	return c.stage.Fetch(ctx, r)
}

func TestATrickleOfUpdatesIsWatchedInsideTheWindow(t *testing.T) {
	spread, oneObject := []sample.Object{{Updates: 2}, {Updates: 2}, {Updates: 1}}, []sample.Object{{Updates: 5}}
	for _, tt := range []struct {
		name    string
		nodes   int
		objects []sample.Object
		inside  []bool // for each watch, whether it ends inside the window
	}{
		{"a trickle", 3, spread, []bool{true}},
		{"one object gets every update", 3, oneObject, []bool{true, false}},
		{"a large cluster", 2000, spread, []bool{false}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := &trickling{stage: newStage(t, "pending-selector"), began: time.Now(), nodes: tt.nodes, objects: tt.objects}
				spec := c.spec()
				spec.Source, spec.NoFollowUp = c, true
				spec.Checks = slices.DeleteFunc(slices.Clone(spec.Checks), func(c *checks.Check) bool { return c.ID != "apiserver-hot-object" })
				r := evaluateTwice(t, spec)
				var inside []bool
				for _, end := range c.watches {
					inside = append(inside, end <= spec.Window)
				}
				if !slices.Equal(inside, tt.inside) {
					t.Errorf("the watches ended after %v; want inside the window: %v", c.watches, tt.inside)
				}
				if !slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Summary == "no hot object in the metrics or the samples" }) {
					t.Errorf("no finding rests on the samples: %q", lines(r))
				}
			})
		})
	}
}
