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

// Rest is the time that no part accounts for.
func (s Split) Rest() float64 { return max(0, s.Total-s.Queue-s.Admission-s.Storage) }

// RequestTime splits the time of all requests but the long-running ones.
var RequestTime = windowFact("apiserver.request-time", "how long each instance's requests waited for a seat, for admission webhooks and for etcd",
	func(w metrics.Window) (Split, error) {
		sum := func(family string, match metrics.Match) float64 {
			l, _ := w.Latency(family, match)
			return l.Window.Sum
		}
		s := Split{
			Total:   sum(durationFamily, func(x metrics.Series) bool { return !operationOf(x).LongRunning() }),
			Queue:   sum(waits, func(metrics.Series) bool { return true }),
			Storage: sum(storeFamily, func(metrics.Series) bool { return true }),
		}
		if s.Total == 0 || !w.Has(storeFamily) {
			return s, collectors.Gapf(collectors.OutOfScope, "no request was timed in the window")
		}
		s.Admission, _ = Stages{Webhooks: webhookCalls(w)}.Admission()
		return s, nil
	},
	metrics.Select{Name: durationFamily, By: []string{"verb", "subresource"}}, metrics.Select{Name: waits},
	metrics.Select{Name: storeFamily}, metrics.Select{Name: hookDuration, By: []string{"name", "type"}})
