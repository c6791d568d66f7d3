package offline

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/parse/audit"
)

//go:embed client_throttling.md
var clientThrottlingDoc string

var clientThrottling = &checks.Check{
	ID:         "apiserver-client-throttling",
	Component:  collectors.APIServer,
	Title:      "the audit log shows no burst of 429 responses",
	Doc:        clientThrottlingDoc,
	Observes:   condition.Anomaly,
	Logged:     true,
	Needs:      []collectors.Any{offline.Audit},
	Thresholds: []*checks.Threshold{throttledRate},
	Remedies: []checks.Remedy{
		{
			Title: "find the client's pods by service account or IP address",
			Command: "kubectl get pods -A -o custom-columns=NS:.metadata.namespace,POD:.metadata.name," +
				"SA:.spec.serviceAccountName,IP:.status.podIP",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "see which priority level the client shares with others",
			Command: "kubectl get flowschemas",
			Risk:    checks.ReadOnly,
		},
	},
	Run: ofAudit(judgeThrottling),
}

var throttledRate = checks.NewThreshold("warn", checks.InRate, 0.5, "429 responses, over one minute", ownChoice)

func judgeThrottling(p *checks.Pass, s audit.Summary) {
	var found offenders
	for _, t := range s.Throttling {
		if perSecond(t.All) < p.At(throttledRate) {
			continue
		}
		text := fmt.Sprintf("%d requests were throttled (429) in a minute", t.All.Requests)
		if t.Rejected.Requests > 0 {
			text += fmt.Sprintf(", %d of them from %s", t.Rejected.Requests, t.Rejected.Client)
		}
		o := offender{Burst: t.All, kind: condition.APFRejecting, cause: text}
		// A client that does not even keep one seat busy is no culprit, whatever its share.
		if b := t.Busiest; b.Held > 0 && perSecond(b) >= 1 && t.Seconds >= b.Weight && b.Weight >= t.Seconds/3 {
			o.cause = fmt.Sprintf("%s took %s of server time to %s", b.Client, checks.Percent(b.Weight/t.Seconds), b.Subject)
			o.effect = text
		}
		found = append(found, o)
	}
	found.report(p, s, "no burst of 429s")
}
