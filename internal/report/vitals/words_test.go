package vitals

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestAQuantileInTheLowestBucketIsABound(t *testing.T) {
	for fast, want := range map[float64]string{100: "<50ms", 50: "99ms"} {
		h := metrics.Histogram{Count: 100, Buckets: []metrics.Bucket{{LE: 0.05, Count: fast}, {LE: 0.1, Count: 100}}}
		var got string
		addP99(collectors.Target{}, "read p99", metrics.Latency{Window: h}, func(v Vital) { got = v.String() })
		if got != want {
			t.Errorf("%v fast requests: got %q, want %q", fast, got, want)
		}
	}
}
