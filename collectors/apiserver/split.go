package apiserver

import (
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// A Split is where the time of an instance's requests went during the window, in seconds.
// Storage includes what the instance asks of etcd by itself, so the parts can exceed the total.
type Split struct {
	Total, Queue, Admission, Storage float64
}

// RequestTime has the totals of [RequestStages] for all requests but the long-running ones. No check reads it.
var RequestTime = windowFact("apiserver.request-time", "how long each instance's requests waited for a seat, for admission webhooks and for etcd",
	func(w metrics.Window) (Split, error) {
		stages := readStages(w)
		s := Split{Total: stages.All.Whole.Window.Sum, Storage: stages.All.Store.Window.Sum}
		s.Queue, _ = stages.Queued()
		if s.Total == 0 || !w.Has(storeFamily) {
			return s, collectors.Gapf(collectors.OutOfScope, "no request was timed in the window")
		}
		s.Admission, _ = stages.Admission()
		return s, nil
	},
	stageMetrics...)
