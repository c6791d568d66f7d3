package leases

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed identity_stale.md
var identityStaleDoc string

// IdentityStale looks for API servers that run and do not say so.
var IdentityStale = &checks.Check{
	ID:        "apiserver-identity-lease-stale",
	Component: collectors.Leases,
	Title:     "every API server renews its identity lease",
	Doc:       identityStaleDoc,
	Observes:  condition.APILeaseStale,
	Needs:     []collectors.Any{leases.Identities, cluster.Instances},
	Remedies: []checks.Remedy{
		{
			Title: "show when each API server last renewed its lease",
			Command: "kubectl -n kube-system get leases -l apiserver.kubernetes.io/identity=kube-apiserver -o " +
				`custom-columns='LEASE:.metadata.name,HOST:.metadata.labels.kubernetes\.io/hostname,` +
				"RENEWED:.spec.renewTime'",
			Risk: checks.ReadOnly,
		},
	},
	Run: identityStale,
}

// identityFresh is three times the interval at which they are renewed.
// Source: k8s.io/kubernetes, pkg/controlplane, IdentityLeaseRenewIntervalPeriod.
const identityFresh = 30 * time.Second

func identityStale(p *checks.Pass) {
	ids, gap := checks.One(p, leases.Identities)
	switch {
	case gap != nil:
		p.Unknown(leases.All, gap)
		return
	case len(ids) == 0:
		p.Nothing(leases.All, "no API server identity leases (added in 1.26)")
		return
	}
	fresh := 0
	for _, i := range ids {
		if i.Age <= identityFresh {
			fresh++
		}
	}
	is, gap := checks.One(p, cluster.Instances)
	run := 0
	for _, i := range is {
		if i.Role == cluster.RoleAPIServer && i.Ready {
			run++
		}
	}
	var v *checks.Verdict
	switch {
	case gap == nil && run > 0 && fresh < run:
		renewed := fmt.Sprintf("only %d identity leases were", fresh)
		switch fresh {
		case 0:
			renewed = "no identity lease was"
		case 1:
			renewed = "only 1 identity lease was"
		}
		v = p.Warn(leases.All, "%s ready, but %s renewed in the last %s", phrase.Counted(run, "API server pod is", "API server pods are"), renewed, checks.Span(identityFresh))
		if stale := len(ids) - fresh; stale > 0 { // the oldest come first
			timeline.Since(v, p.Now().Add(-ids[stale-1].Age))
		}
	case fresh < len(ids):
		v = p.Info(leases.All, "%d of %s renewed", fresh, checks.Count(len(ids), "lease")).
			Note(checks.NoteReason, "the other leases belong to former API servers, the oldest gone for %s", checks.Span(ids[0].Age))
	default:
		v = p.OK(leases.All, "API server identity: %s renewed within %s", checks.Count(len(ids), "lease"), checks.Span(identityFresh))
	}
	v.Record(leases.Identities, checks.Measurement{
		Field: "fresh", Value: checks.CountOf(fresh), Limit: checks.CountOf(run), Floor: true, Source: "kube-apiserver renews them every 10 s",
	}).
		Measure(condition.Missing, float64(max(0, run-fresh)))
}
