package offline

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

//go:embed client_deprecated.md
var clientDeprecatedDoc string

var clientDeprecated = &checks.Check{
	ID:        "apiserver-client-deprecated",
	Component: collectors.APIServer,
	Title:     "the audit log shows no client of a deprecated API",
	Doc:       clientDeprecatedDoc,
	Observes:  condition.Anomaly,
	Logged:    true,
	Needs:     []collectors.Any{offline.Audit},
	Remedies: []checks.Remedy{
		{
			Title: "find the client's pods by service account or IP address",
			Command: "kubectl get pods -A -o custom-columns=NS:.metadata.namespace,POD:.metadata.name," +
				"SA:.spec.serviceAccountName,IP:.status.podIP",
			Risk: checks.ReadOnly,
		},
	},
	Run: ofAudit(judgeDeprecated),
}

func judgeDeprecated(p *checks.Pass, s audit.Summary) {
	if len(s.Deprecated) == 0 {
		offenders{}.report(p, s, "no client of a deprecated API")
		return
	}
	first := s.Deprecated[0]
	v := p.Info(auditTarget, "%s calls the deprecated API %s in %s", first.Client, first.Subject, checks.Count(first.Requests, "request")).
		About(auditSubject)
	for _, b := range s.Deprecated[1:] {
		v.Saw(offline.Audit, b.Client.String(), b.Subject+": "+checks.Count(b.Requests, "request"), "", "")
	}
}
