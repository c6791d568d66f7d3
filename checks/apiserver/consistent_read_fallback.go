package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed consistent_read_fallback.md
var consistentReadFallbackDoc string

// ConsistentReadFallback looks for reads that the cache should serve and etcd has to.
var ConsistentReadFallback = &checks.Check{
	ID:        "apiserver-consistent-read-fallback",
	Component: collectors.APIServer,
	Title:     "watch caches serve consistent reads",
	Doc:       consistentReadFallbackDoc,
	Observes:  condition.WatchCacheLagging,
	Needs:     []collectors.Any{apiserver.WatchCaches},
	Remedies: []checks.Remedy{
		{
			Title:   "show each etcd member's watch progress notify interval",
			Command: "{args etcd} | grep -oE '^[^ ]+|--[a-z-]*progress-notify[^ ]*'",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{fallbackShareAt},
	Run:        consistentReadFallback,
}

const (
	// No public source: the check ends at warning.
	fallbackShare  = 0.01
	fallbackSource = "heuristic"
)

var fallbackShareAt = checks.NewThreshold("warn", checks.InRatio, fallbackShare, "of the consistent reads that go to etcd", fallbackSource)

func consistentReadFallback(p *checks.Pass) {
	for t, c := range checks.Each(p, apiserver.WatchCaches) {
		n, k, when := c.Consistent.Window, c.Fallback.Window, "in "+checks.Span(c.Elapsed)
		if c.Elapsed == 0 {
			n, k, when = c.Consistent.Lifetime, c.Fallback.Lifetime, "since it started"
		}
		if n == 0 {
			p.Nothing(t, "no consistent reads from the watch cache %s (1.31 and later)", when)
			continue
		}
		s := checks.OK
		if metrics.Exceeds(n, k, p.At(fallbackShareAt)) {
			s = checks.Warning
			if c.Elapsed == 0 {
				s = checks.Info
			}
		}
		p.Judge(t, s, "%s fell back to etcd %s because of a stale watch cache", shareOf(k, n, "consistent read"), when).
			SawAmount(apiserver.WatchCaches, "to etcd", roundedRatio(k/n), roundedRatio(p.At(fallbackShareAt)), fallbackSource).Number("share", k/n)
	}
}
