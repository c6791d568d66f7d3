package offline

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

//go:embed client_denied.md
var clientDeniedDoc string

var clientDenied = &checks.Check{
	ID:         "apiserver-client-denied",
	Component:  collectors.APIServer,
	Title:      "the audit log shows no burst of 401 or 403 responses",
	Doc:        clientDeniedDoc,
	Observes:   condition.Anomaly,
	Logged:     true,
	Needs:      []collectors.Any{offline.Audit},
	Thresholds: []*checks.Threshold{deniedRate},
	Remedies: []checks.Remedy{
		{
			Title: "find the client's pods by service account or IP address",
			Command: "kubectl get pods -A -o custom-columns=NS:.metadata.namespace,POD:.metadata.name," +
				"SA:.spec.serviceAccountName,IP:.status.podIP",
			Risk: checks.ReadOnly,
		},
	},
	Run: ofAudit(judgeDenied),
}

var deniedRate = checks.NewThreshold("warn", checks.InRate, 1, "denied requests of one client, over one minute", ownChoice)

func judgeDenied(p *checks.Pass, s audit.Summary) {
	var found offenders
	for _, b := range s.Unauthenticated {
		if perSecond(b) >= p.At(deniedRate) {
			found.add(b, condition.AuthnFailing, "%s fails authentication (401) on %d requests in a minute", b.Client, b.Requests)
		}
	}
	for _, b := range s.Forbidden {
		switch {
		case perSecond(b) < p.At(deniedRate), b.Client.User == audit.AllNodes:
		case b.Client.IsAnonymous():
			found.add(b, condition.Anomaly, "%s is not logged in, so it is not allowed to %s, and got 403 on %d requests in a minute", b.Client, b.Subject, b.Requests)
		default:
			// Not RBACDenied: one client's missing permission does not explain another's failure.
			found.add(b, condition.Anomaly, "%s lacks the RBAC permission to %s, and got 403 on %d requests in a minute",
				b.Client, b.Subject, b.Requests)
		}
	}
	found.report(p, s, "no burst of 401s or 403s")
}
