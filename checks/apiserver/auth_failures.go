package apiserver

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed auth_failures.md
var authFailuresDoc string

// AuthFailures looks for clients whose credentials are not accepted.
var AuthFailures = threshold.NewShare(checks.Check{
	ID:        "apiserver-auth-failures",
	Component: collectors.APIServer,
	Title:     "clients authenticate successfully",
	Doc:       authFailuresDoc,
	Observes:  condition.AuthnFailing,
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
}, threshold.Share[apiserver.Access]{
	Input: threshold.Each(apiserver.Accesses),
	Field: "not accepted",
	Counters: func(a apiserver.Access) (part, whole metrics.Growth, window time.Duration) {
		return a.Refused, a.Attempts, a.Elapsed
	},
	Limit:   refusedShareAt,
	Status:  checks.Warning,
	MinPart: refusedFew,
	Idle:    func(period string) string { return "no authentication attempts " + period },
	Cause: func(f threshold.Fraction) string {
		return fmt.Sprintf("authentication failed in %s %s", shareOf(f.Part, f.Whole, "attempt"), f.Period)
	},
	Annotate: func(p *checks.Pass, v *checks.Verdict, f threshold.Fraction) {
		timeline.Measured(v, f.Basis)
		if v.Status == checks.OK && f.Basis == checks.OverWindow {
			v.Sampled(f.Whole, f.Part, p.At(refusedShareAt))
		}
	},
})

const (
	// No public source: the check ends at warning.
	refusedShare  = 0.01
	refusedFew    = 10.0
	refusedSource = "heuristic"
)

var refusedShareAt = checks.NewThreshold("warn", checks.InRatio, refusedShare, "of authentication attempts that fail", refusedSource)
