package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed cache_inconsistent.md
var cacheInconsistentDoc string

// CacheInconsistent looks for instances whose watch cache was found to differ
// from etcd: what they serve is not what is stored.
var CacheInconsistent = &checks.Check{
	ID:        "apiserver-cache-inconsistent",
	Component: collectors.APIServer,
	Title:     "watch caches are consistent with etcd",
	Doc:       cacheInconsistentDoc,
	Observes:  condition.CacheInconsistent,
	Needs:     []collectors.Any{apiserver.StoreIntegrity},
	Remedies: []checks.Remedy{
		{
			Title:   "check that the etcd members hold the same data",
			Command: "{ktriage etcd status --hash}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "restart the API server to rebuild its watch cache",
			Command: "{restart kube-apiserver}",
			Risk:    checks.Disruptive,
			If:      "the etcd members hold the same data",
			Cost:    effect.Cost{Restarts: "the API server", NamesRestart: true},
		},
	},
	Run: cacheInconsistent,
}

// Source: kube-apiserver, apiserver_storage_consistency_checks_total: a failure
// is a digest of the cache that differs from that of etcd at one revision.
const consistencySource = "kube-apiserver consistency checks"

func cacheInconsistent(p *checks.Pass) {
	for t, i := range checks.Each(p, apiserver.StoreIntegrity) {
		bad, resource := worstGrowth(i.Inconsistent)
		switch {
		case !i.Checks:
			p.Nothing(t, "no cache consistency checks yet (added in 1.33, on by default from 1.34)")
		case bad.Window > 0:
			p.Critical(t, "watch cache of %s was inconsistent with etcd during the run", resource).
				Note(checks.NoteTime, "%s failed since the API server started", checks.Count(bad.Lifetime, "consistency check")).
				SawAmount(apiserver.StoreIntegrity, "inconsistent "+resource, checks.CountOf(bad.Lifetime), checks.CountOf(0), consistencySource).
				With(condition.Resource, resource)
		case bad.Lifetime > 0: // it may have been mended by a cache that started over
			v := p.Warn(t, "watch cache of %s was inconsistent with etcd %s since startup, but not during the run", resource, checks.Count(bad.Lifetime, "time")).
				SawAmount(apiserver.StoreIntegrity, "inconsistent "+resource, checks.CountOf(bad.Lifetime), checks.CountOf(0), consistencySource).
				With(condition.Resource, resource)
			timeline.Measured(v, checks.OverLifetime)
		case i.Checked.Lifetime == 0:
			p.Nothing(t, "no cache has been checked yet")
		default:
			p.OK(t, "all %.0f cache consistency checks passed", i.Checked.Lifetime)
		}
	}
}
