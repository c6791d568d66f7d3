package checks_test

import (
	"math"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestQuantileInAnOuterBucketIsABound(t *testing.T) {
	h := metrics.Histogram{Count: 100, Buckets: []metrics.Bucket{{LE: 0.05, Count: 50}, {LE: 0.1, Count: 90}, {LE: math.Inf(1), Count: 100}}}
	for share, want := range map[float64]string{0.4: "<50ms", 0.7: "75ms", 0.99: ">100ms"} {
		if q, _ := h.Quantile(share); checks.Quantile(q) != want {
			t.Errorf("%v: got %s, want %s", share, checks.Quantile(q), want)
		}
	}
}
