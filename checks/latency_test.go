package checks_test

import (
	"math"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
)

func TestLimitsBeyondTheLastBucket(t *testing.T) {
	critical, warning := checks.Limit{Seconds: 5, Share: 0.01, Status: checks.Critical}, checks.Limit{Seconds: 2, Share: 0.01, Status: checks.Warning}
	// Of 100 observations, 10 are above the last edge. The others account for 15s to 60s.
	buckets := []metrics.Bucket{{LE: 0.5, Count: 60}, {LE: 1, Count: 90}, {LE: math.Inf(1), Count: 100}}
	for _, c := range []struct {
		name   string
		sum    float64
		limits []checks.Limit
		want   checks.Status
		mean   metrics.Bounds
	}{
		{"just above the edge", 30, []checks.Limit{critical, warning}, checks.OK, metrics.Bounds{AtLeast: 1, AtMost: 1.5}},
		{"either side of a limit", 75, []checks.Limit{critical, warning}, checks.Info, metrics.Bounds{AtLeast: 1.5, AtMost: 6}},
		{"between the limits", 90, []checks.Limit{critical, warning}, checks.Warning, metrics.Bounds{AtLeast: 3, AtMost: 7.5}},
		{"above both limits", 140, []checks.Limit{critical, warning}, checks.Critical, metrics.Bounds{AtLeast: 8, AtMost: 12.5}},
		{"limit at the edge", 30, []checks.Limit{critical, {Seconds: 1, Share: 0.01, Status: checks.Warning}}, checks.Warning, metrics.Bounds{}},
		{"no sum", 0, []checks.Limit{warning}, checks.Warning, metrics.Bounds{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			window := metrics.Histogram{Buckets: buckets, Count: 100, Sum: c.sum}
			got := checks.JudgeLatency(metrics.Latency{Window: window, Elapsed: 10 * time.Second}, c.limits...)
			if got.Status != c.want || got.MeanAbove != c.mean || got.TooFew {
				t.Errorf("got %v with mean %v and TooFew %v, want %v with mean %v", got.Status, got.MeanAbove, got.TooFew, c.want, c.mean)
			}
		})
	}
}
