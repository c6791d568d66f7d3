package run

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
)

func TestANodeLeavesSharedWorkToTheWorkstation(t *testing.T) {
	for _, brief := range []bool{false, true} {
		stage := newStage(t, "etcd-peer-latency-60ms")
		var scrapes, logs atomic.Int32
		counting := sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
			if r.Verb == collectors.Scrape && (strings.HasPrefix(r.URL, "apiserver:") || r.URL == "kube:/metrics") {
				scrapes.Add(1)
			} else if r.Verb == collectors.Get && strings.Contains(r.URL, "/log?") {
				logs.Add(1)
			}
			return stage.Capture.Fetch(ctx, r)
		})
		const window = 10 * time.Second
		r := Evaluate(t.Context(), Spec{
			Source: counting, Brief: brief, Started: stage.Meta.StartedAt, Window: window, Timeout: time.Minute, Checks: suite.FromNode(suite.All()),
		})
		if (scrapes.Load() == 0) != brief || (logs.Load() == 0) != brief || (brief && r.Snapshot.Window != window) {
			t.Errorf("brief is %t: %d scrapes of API servers, %d pod logs, a window of %s", brief, scrapes.Load(), logs.Load(), r.Snapshot.Window)
		}
	}
}
