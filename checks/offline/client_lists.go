package offline

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

//go:embed client_lists.md
var clientListsDoc string

var clientLists = &checks.Check{
	ID:         "apiserver-client-lists",
	Component:  collectors.APIServer,
	Title:      "the audit log shows no client that repeats slow or large LISTs",
	Doc:        clientListsDoc,
	Observes:   condition.Anomaly,
	Logged:     true,
	Needs:      []collectors.Any{offline.Audit},
	Thresholds: []*checks.Threshold{listTime},
	Remedies: []checks.Remedy{
		{
			Title: "find the client's pods by service account or IP address",
			Command: "kubectl get pods -A -o custom-columns=NS:.metadata.namespace,POD:.metadata.name," +
				"SA:.spec.serviceAccountName,IP:.status.podIP",
			Risk: checks.ReadOnly,
		},
	},
	Run: ofAudit(judgeLists),
}

var listTime = checks.NewThreshold("warn", checks.InSeconds, 30, "of server time per minute for one client's LISTs", ownChoice)

// minLists in a minute tell a loop from an informer that starts.
const minLists = 10

func judgeLists(p *checks.Pass, s audit.Summary) {
	if s.Lists == 0 {
		p.Unknown(auditTarget, collectors.Gapf(collectors.NotAsked, "the audit log has no LIST with a duration"))
		return
	}
	var found offenders
	for _, b := range s.ExpensiveLists {
		if b.Weight >= p.At(listTime) && b.Requests >= minLists {
			found.add(b, condition.ExpensiveLists, "%s repeats expensive LISTs of %s (%d in a minute, which take %s on average)",
				b.Client, b.Subject, b.Requests, checks.Seconds(b.Weight/float64(b.Requests)))
		}
	}
	found.report(p, s, "no repeated expensive LISTs")
}
