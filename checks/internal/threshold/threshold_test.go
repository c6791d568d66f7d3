package threshold

import (
	"iter"
	"math"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// inputOf has one target with the given answer.
func inputOf[T any](answer T) Input[T] {
	return Input[T]{
		Fact: &collectors.Fact[T]{ID: "etcd.test"},
		Each: func(*checks.Pass) iter.Seq2[collectors.Target, T] {
			return func(yield func(collectors.Target, T) bool) { yield(etcd.Cluster, answer) }
		},
	}
}

func run(t *testing.T, c *checks.Check, moved map[string]checks.Moved) checks.Finding {
	t.Helper()
	empty := collectors.Collect(t.Context(), nil, time.Unix(0, 0), 0, collectors.Options{})
	findings := checks.RunWith(empty.Snapshot, []*checks.Check{c}, checks.Tuning{c.ID: moved})
	if len(findings) != 1 {
		t.Fatalf("got %d findings, want 1", len(findings))
	}
	return findings[0]
}

func TestGaugeReportsTheDecidingThreshold(t *testing.T) {
	for _, tt := range []struct {
		value  float64
		moved  map[string]checks.Moved
		status checks.Status
		limit  float64
		source string
	}{
		{0.69, nil, checks.OK, 0.7, "heuristic"},
		{0.7, nil, checks.Warning, 0.7, "heuristic"},
		{0.9, nil, checks.Critical, 0.9, "mixin"},
		{0.6, map[string]checks.Moved{"warn": {Value: 0.5, From: "ktriage.yaml:3"}}, checks.Warning, 0.5, "ktriage.yaml:3"},
	} {
		got := run(t, NewGauge(checks.Check{ID: "gauge"}, Gauge[float64]{
			Input: inputOf(tt.value), Field: "used", Value: func(x float64) float64 { return x }, Cause: checks.Percent,
			Warn:     checks.NewThreshold("warn", checks.InRatio, 0.7, "", "heuristic"),
			Critical: checks.NewThreshold("critical", checks.InRatio, 0.9, "", "mixin"),
		}), tt.moved)
		want := checks.Measurement{Field: "used", Value: checks.RatioOf(tt.value), Limit: checks.RatioOf(tt.limit), Source: tt.source}
		if got.Status != tt.status || len(got.Measurements) != 1 || got.Measurements[0] != want {
			t.Errorf("got %s with %+v, want %s with %+v", got.Status, got.Measurements, tt.status, want)
		}
	}
}

func TestCounterIgnoresEarlierFailures(t *testing.T) {
	for want, growth := range map[checks.Status]etcd.Growth{
		checks.Unknown: {Total: 90},
		checks.OK:      {Total: 90, Watched: true},
		checks.Info:    {Total: 90, Watched: true, Delta: 4},
		checks.Warning: {Total: 90, Watched: true, Delta: 5},
	} {
		got := run(t, NewCounter(checks.Check{ID: "counter"}, Counter[etcd.Growth]{
			Input: inputOf(growth), Growth: func(g etcd.Growth) etcd.Growth { return g }, Some: checks.Times[float64],
			Warn: checks.NewThreshold("warn", checks.InNumber, 5, "", "heuristic"),
		}), nil)
		if got.Status != want {
			t.Errorf("%+v: got %s, want %s", growth, got.Status, want)
		}
	}
}

func TestShare(t *testing.T) {
	all := metrics.Growth{Window: 100, Lifetime: 100_000}
	for _, tt := range []struct {
		name        string
		part, whole metrics.Growth
		window      time.Duration
		status      checks.Status
		cause       string
		share       string
	}{
		{"an idle window is not judged", metrics.Growth{Lifetime: 50}, metrics.Growth{Lifetime: 100}, time.Second, checks.OutOfScope, "idle in 1s", ""},
		{"earlier failures do not count", metrics.Growth{Lifetime: 50_000}, all, time.Second, checks.OK, "in 1s", "0%"},
		{"a part below the minimum is ok", metrics.Growth{Window: 9}, all, time.Second, checks.OK, "in 1s", "9.0%"},
		{"a part at the minimum counts", metrics.Growth{Window: 10}, all, time.Second, checks.Warning, "in 1s", "10%"},
		{"the lifetime gives only advice", metrics.Growth{Lifetime: 50_000}, all, 0, checks.Info, "since it started", "50%"},
		{"a tiny share is rounded", metrics.Growth{Lifetime: 20}, all, 0, checks.OK, "since it started", "under 0.1%"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := run(t, NewShare(checks.Check{ID: "share"}, Share[metrics.Growth]{
				Input: inputOf(tt.part), Field: "failed", Status: checks.Warning, MinPart: 10,
				Counters: func(part metrics.Growth) (metrics.Growth, metrics.Growth, time.Duration) {
					return part, tt.whole, tt.window
				},
				Limit: checks.NewThreshold("warn", checks.InRatio, 0.01, "", "heuristic"),
				Idle:  func(period string) string { return "idle " + period },
				Cause: func(f Fraction) string { return f.Period },
			}), nil)
			share := ""
			if len(got.Measurements) > 0 {
				share = got.Measurements[0].Value.Text
			}
			if got.Status != tt.status || got.Cause != tt.cause || share != tt.share {
				t.Errorf("got %s %q with %q, want %s %q with %q", got.Status, got.Cause, share, tt.status, tt.cause, tt.share)
			}
		})
	}
}

func TestLatency(t *testing.T) {
	histogram := func(fast float64) metrics.Histogram {
		return metrics.Histogram{Count: 100, Buckets: []metrics.Bucket{{LE: 0.05, Count: fast}, {LE: 1, Count: fast}, {LE: math.Inf(1), Count: 100}}}
	}
	for _, tt := range []struct {
		latency    metrics.Latency
		windowOnly bool
		status     checks.Status
		cause      string
	}{
		{metrics.Latency{Window: histogram(100)}, false, checks.OK, "delay p99 is <50ms (threshold 1s)"},
		{metrics.Latency{Window: histogram(50)}, true, checks.Critical, "delay p99 is >1s (threshold 1s)"},
		{metrics.Latency{Lifetime: histogram(50)}, false, checks.Warning, "delay p99 is >1s since the process started (threshold 1s)"},
		{metrics.Latency{Lifetime: histogram(50)}, true, checks.OutOfScope, "idle"},
		{metrics.Latency{}, false, checks.OutOfScope, "idle"},
	} {
		got := run(t, NewLatency(checks.Check{ID: "latency"}, Latency{
			Input: inputOf(tt.latency), Name: "delay", Idle: "idle", WindowOnly: tt.windowOnly,
			Limits: []checks.Limit{{At: checks.NewThreshold("critical", checks.InSeconds, 1, "", ""), Share: 0.01, Status: checks.Critical}},
		}), nil)
		if got.Status != tt.status || got.Cause != tt.cause {
			t.Errorf("got %s %q, want %s %q", got.Status, got.Cause, tt.status, tt.cause)
		}
	}
}
