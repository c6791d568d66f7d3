package controllers

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestAnUnknownRateLimitIsReachedIfARequestAlwaysWaits(t *testing.T) {
	unknown, known := rateLimit{qps: defaultQPS}, rateLimit{defaultQPS, "the default"}
	for name, tt := range map[string]struct {
		limit  rateLimit
		waited float64 // by 50 requests in 10 seconds
		want   bool
	}{
		"five requests wait all the time": {unknown, 50, true},
		"one short burst":                 {unknown, 2, false},
		"the flags allow far more":        {known, 50, false},
	} {
		throttle := metrics.Latency{Window: metrics.Histogram{Count: 50, Sum: tt.waited}, Elapsed: 10 * time.Second}
		if got := tt.limit.isReached(throttle); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
