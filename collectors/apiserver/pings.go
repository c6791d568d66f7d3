package apiserver

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// ResponseTimes are those of requests that need no work, in seconds. They hold what an API server's histograms miss: the
// wait until the process reads a request.
type ResponseTimes []float64

// Fastest stands for the network. It is 0 if there are none.
func (r ResponseTimes) Fastest() float64 {
	if len(r) == 0 {
		return 0
	}
	return slices.Min(r)
}

// MeanWait is how much longer than the fastest they took on average. The slowest counts as the second slowest, since one
// pause can be a retransmission.
func (r ResponseTimes) MeanWait() float64 {
	if len(r) < 3 {
		return 0
	}
	sorted, sum := slices.Sorted(slices.Values(r)), 0.0
	for _, seconds := range sorted {
		sum += min(seconds, sorted[len(r)-2]) - sorted[0]
	}
	return sum / float64(len(r))
}

// Pings times a health check that is exempt from API Priority and Fairness and does not ask etcd. An instance that is reached
// by port-forward is left out, as another API server and a kubelet would be timed with it.
var Pings = &collectors.Fact[ResponseTimes]{
	ID:    "apiserver.pings",
	Doc:   "how long each instance takes to respond to a request that needs no work",
	Needs: []collectors.Any{Ways},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		all, err := targets(s)
		return slices.DeleteFunc(all, func(t collectors.Target) bool { return strings.HasPrefix(t.Addr, "pod+") }), err
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Ping, URL: t.Addr + "/livez?exclude=etcd", Sample: collectors.Last}}
	},
	Read: func(rs []collectors.Answered) (times ResponseTimes, err error) {
		err = json.Unmarshal(rs[0].Body, &times)
		return times, err
	},
}

const schedLatencies = "go_sched_latencies_seconds"

// CPUWaits is how long the goroutines of each instance waited to run once they were runnable. The Go runtime samples them.
var CPUWaits = windowFact("apiserver.cpu-waits", "how long the goroutines of each instance wait for a CPU",
	collectors.ReadHistogram(schedLatencies), metrics.Select{Name: schedLatencies})
