package apiserver

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed watch_cache_lag.md
var watchCacheLagDoc string

// WatchCacheLag looks for caches that are behind etcd: what is served from them is old.
var WatchCacheLag = &checks.Check{
	ID:        "apiserver-watch-cache-lag",
	Component: collectors.APIServer,
	Title:     "watch caches keep up with etcd",
	Doc:       watchCacheLagDoc,
	Observes:  condition.WatchCacheLagging,
	Needs:     []collectors.Any{apiserver.WatchCaches},
	Remedies: []checks.Remedy{
		{
			Title:   "check for slow watchers on an etcd node",
			Command: "{etcd-metrics} | grep -E '^etcd_debugging_mvcc_(slow_watcher|pending_events)_total'",
			Risk:    checks.ReadOnly,
			Where:   effect.Described,
		},
		{
			Title:   "restart the API server to rebuild its watch cache",
			Command: "{restart kube-apiserver}",
			Cost:    effect.Cost{Restarts: "the API server", NamesRestart: true},
			Risk:    checks.Disruptive,
			Where:   effect.Node,
		},
	},
	Thresholds: []*checks.Threshold{cacheWaitAt},
	Run:        watchCacheLag,
}

const (
	// A healthy read waits for up to one progress request, which is sent every 100 ms.
	cacheWait   = 0.2 // seconds
	cacheSource = "Kubernetes KEP-2340: p99 below 200ms"
	// A cache that stands still while leases are renewed by the same instance
	// does not get etcd's events. Three renewals are no chance: each is an event.
	cacheRenewals = 3.0
	frozenSource  = "kube-apiserver: each write moves the resource version of the cache"
)

var cacheLimits = []checks.Limit{{At: cacheWaitAt, Seconds: cacheWait, Share: 0.01, Status: checks.Warning, Source: cacheSource}}

var cacheWaitAt = checks.NewThreshold("warn", checks.InSeconds, cacheWait, "p99 wait for a fresh watch cache", cacheSource)

func watchCacheLag(p *checks.Pass) {
	for t, c := range checks.Each(p, apiserver.WatchCaches) {
		if c.Elapsed > 0 && c.Revision[0] > 0 && c.Revision[0] == c.Revision[1] && c.Renewed >= cacheRenewals {
			p.Warn(t, "watch cache of leases is stalled, and saw none of %.0f renewals in %s", c.Renewed, checks.Span(c.Elapsed)).
				Saw(apiserver.WatchCaches, "resource version of leases", fmt.Sprintf("%.0f, %.0f", c.Revision[0], c.Revision[1]), "growing", frozenSource).Mark("frozen")
			continue
		}
		j := checks.JudgeLatency(c.Wait, p.Limits(cacheLimits)...)
		if j.Status == checks.Unknown {
			p.Nothing(t, "no watch cache waits in the window, and no sign of a stalled cache")
			continue
		}
		v := p.Judge(t, j.Status, "watch cache read wait %s", threshold.DescribeLatency(j, "read")).
			SawAmount(apiserver.WatchCaches, "wait p99", threshold.QuantileOf(j.P99), checks.SecondsOf(j.Limit.Seconds), j.Limit.Source).
			Measure(condition.Latency, j.P99.Value)
		timeline.Measured(v, j.Basis)
		v.SampledLatency(j)
	}
}
