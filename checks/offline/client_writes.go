package offline

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

//go:embed client_writes.md
var clientWritesDoc string

var clientWrites = &checks.Check{
	ID:         "apiserver-client-writes",
	Component:  collectors.APIServer,
	Title:      "the audit log shows no hot object or sustained write churn",
	Doc:        clientWritesDoc,
	Observes:   condition.Anomaly,
	Logged:     true,
	Needs:      []collectors.Any{offline.Audit},
	Thresholds: []*checks.Threshold{objectRate, resourceRate},
	Remedies: []checks.Remedy{
		{
			Title: "find the client's pods by service account or IP address",
			Command: "kubectl get pods -A -o custom-columns=NS:.metadata.namespace,POD:.metadata.name," +
				"SA:.spec.serviceAccountName,IP:.status.podIP",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "see what the writes add to etcd",
			Command: "{ktriage etcd top --sort writes}",
			Risk:    checks.ReadOnly,
		},
	},
	Run: ofAudit(judgeWrites),
}

var (
	objectRate   = checks.NewThreshold("object", checks.InRate, 3, "writes by one client to one object", ownChoice)
	resourceRate = checks.NewThreshold("resource", checks.InRate, 50, "writes by one client to one resource", ownChoice)
)

// Minutes for which writes must last. A rollout rewrites its objects' status for every pod.
const (
	objectMinutes   = 2
	resourceMinutes = 5
	rolloutMinutes  = 30
)

func judgeWrites(p *checks.Pass, s audit.Summary) {
	if s.Writes == 0 {
		p.Unknown(auditTarget, collectors.Gapf(collectors.NotAsked, "the audit log has no successful write"))
		return
	}
	var found offenders
	for _, b := range s.ObjectWrites {
		lasts := b.Minutes >= objectMinutes || s.To.Sub(s.From).Minutes() < objectMinutes
		if b.Client.BuiltIn() {
			lasts = b.Minutes >= rolloutMinutes
		}
		if lasts && perSecond(b) >= p.At(objectRate) {
			found.add(b, condition.WriteFlood, "%s keeps rewriting %s (%d writes in a minute)", b.Client, b.Subject, b.Requests)
		}
	}
	for _, b := range s.ResourceWrites {
		if !b.Client.BuiltIn() && b.Minutes >= resourceMinutes && perSecond(b) >= p.At(resourceRate) {
			found.add(b, condition.WriteFlood, "%s churns %s with up to %d writes a minute for %d minutes",
				b.Client, b.Subject, b.Requests, b.Minutes)
		}
	}
	found.report(p, s, "no hot object or write churn")
}
