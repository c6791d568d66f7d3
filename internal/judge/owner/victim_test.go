package owner

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestAnOutageThatCostsABackendItsLeaseExplainsTheBackend(t *testing.T) {
	finding := func(component collectors.Component, kind c.Kind, status checks.Status) checks.Finding {
		f := checks.Finding{Check: checks.ID(kind), Status: status, Target: collectors.Target{Component: component, Name: string(kind)}}
		f.Observation.Kind = kind
		return f
	}
	own, other := c.Ref{Kind: c.RefLease, Namespace: "policy", Name: "guard"}, c.Ref{Kind: c.RefLease, Namespace: "shop", Name: "operator"}
	for _, tc := range []struct {
		name        string
		root        checks.Finding
		expired     c.Ref
		isExplained bool
	}{
		{"the API server fails its requests", finding(collectors.APIServer, c.APIErrors, checks.Critical), own, true},
		{"another controller has lost its Lease", finding(collectors.APIServer, c.APIErrors, checks.Critical), other, false},
		{"the API server's trouble is mild", finding(collectors.APIServer, c.APIErrors, checks.Warning), own, false},
		{"a webhook rejects the renewals", finding(collectors.Webhooks, c.WebhookFailing, checks.Critical), own, false},
	} {
		lease := finding(collectors.Leases, c.LeaseNotRenewed, checks.Warning)
		lease.Subject = tc.expired
		findings := []checks.Finding{tc.root, lease, finding(collectors.Webhooks, c.WebhookBackendMissing, checks.Critical)}
		problems := new(diagnose.Run).Diagnose(findings[:1]).Problems
		problems[0].Symptoms = []diagnose.Symptom{{Finding: lease}}
		deferToOutage(findings, problems, &findings[2], []c.Ref{own})
		if got := len(findings[2].Values(diagnose.HasReason)) > 0; got != tc.isExplained {
			t.Errorf("%s: the backend is explained: %t, want %t", tc.name, got, tc.isExplained)
		}
	}
}
