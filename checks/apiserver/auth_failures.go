package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/timeline"
)

//go:embed auth_failures.md
var authFailuresDoc string

// AuthFailures looks for clients whose credentials are not accepted.
var AuthFailures = &checks.Check{
	ID:        "apiserver-auth-failures",
	Component: collectors.APIServer,
	Title:     "clients authenticate successfully",
	Doc:       authFailuresDoc,
	Observes:  condition.AuthnFailing,
	Needs:     []collectors.Any{apiserver.Accesses},
	Remedies: []checks.Remedy{
		{
			Title:   "read the authentication errors",
			Command: "{logs kube-apiserver} | grep -E 'Unable to authenticate the request' | tail -20",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "compare the service account keys and issuer",
			Command: "grep -E 'service-account-(key-file|issuer|signing)' {etc manifests/kube-apiserver.yaml}; sha256sum " +
				"{etc pki/sa.pub}",
			Risk:  checks.ReadOnly,
			Where: effect.EachControlPlaneNode,
		},
	},
	Thresholds: []*checks.Threshold{refusedShareAt},
	Run:        authFailures,
}

const (
	// No public source: the check ends at warning.
	refusedShare  = 0.01
	refusedFew    = 10.0
	refusedSource = "heuristic"
)

var refusedShareAt = checks.NewThreshold("warn", checks.InRatio, refusedShare, "of authentication attempts that fail", refusedSource)

func authFailures(p *checks.Pass) {
	for t, a := range checks.Each(p, apiserver.Accesses) {
		n, k, when := a.Attempts.Window, a.Refused.Window, "in "+checks.Span(a.Elapsed)
		if a.Elapsed == 0 {
			n, k, when = a.Attempts.Lifetime, a.Refused.Lifetime, "since it started"
		}
		if n == 0 {
			p.Nothing(t, "no authentication attempts %s", when)
			continue
		}
		s := checks.OK
		if k >= refusedFew && metrics.Exceeds(n, k, p.At(refusedShareAt)) {
			s = checks.Warning
			if a.Elapsed == 0 { // it may be long over
				s = checks.Info
			}
		}
		v := p.Judge(t, s, "authentication failed in %s %s", shareOf(k, n, "attempt"), when).
			SawAmount(apiserver.Accesses, "not accepted", roundedRatio(k/n), roundedRatio(p.At(refusedShareAt)), refusedSource).Number("share", k/n)
		if a.Elapsed == 0 {
			timeline.Measured(v, checks.OverLifetime)
		}
		if s == checks.OK && a.Elapsed > 0 {
			v.Sampled(n, k, p.At(refusedShareAt))
		}
	}
}
