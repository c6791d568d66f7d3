package apiserver

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed consistent_read_fallback.md
var consistentReadFallbackDoc string

// ConsistentReadFallback looks for reads that the cache should serve and etcd has to.
var ConsistentReadFallback = threshold.NewShare(checks.Check{
	ID:        "apiserver-consistent-read-fallback",
	Component: collectors.APIServer,
	Title:     "watch caches serve consistent reads",
	Doc:       consistentReadFallbackDoc,
	Observes:  condition.WatchCacheLagging,
	Remedies: []checks.Remedy{
		{
			Title:   "show each etcd member's watch progress notify interval",
			Command: "{args etcd --watch-progress-notify --experimental-watch-progress-notify}",
			Risk:    checks.ReadOnly,
		},
	},
}, threshold.Share[apiserver.WatchCache]{
	Input: threshold.Each(apiserver.WatchCaches),
	Field: "to etcd",
	Counters: func(c apiserver.WatchCache) (part, whole metrics.Growth, window time.Duration) {
		return c.Fallback, c.Consistent, c.Elapsed
	},
	// No public source: the check ends at warning.
	Limit:  checks.NewThreshold("warn", checks.InRatio, 0.01, "of the consistent reads that go to etcd", "heuristic"),
	Status: checks.Warning,
	Idle: func(period string) string {
		return fmt.Sprintf("no consistent reads from the watch cache %s (1.31 and later)", period)
	},
	Cause: func(f threshold.Fraction) string {
		return fmt.Sprintf("%s fell back to etcd %s because of a stale watch cache", shareOf(f.Part, f.Whole, "consistent read"), f.Period)
	},
})
