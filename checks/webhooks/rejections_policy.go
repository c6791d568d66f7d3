package webhooks

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed rejections_policy.md
var rejectionsPolicyDoc string

// RejectionsPolicy tells how much webhooks refuse by their own policy.
var RejectionsPolicy = &checks.Check{
	ID:        "webhook-rejections-policy",
	Component: collectors.Webhooks,
	Title:     "webhooks deny few requests",
	Doc:       rejectionsPolicyDoc,
	Observes:  condition.Hazard,
	Needs:     append([]collectors.Any{apiserver.HookCalls}, configNeeds...),
	Remedies: []checks.Remedy{
		{
			Title:   "list the denied requests",
			Command: "kubectl get events -A --field-selector type=Warning | grep -i denied",
			Risk:    checks.ReadOnly,
		},
	},
	Run: rejectionsPolicy,
}

func rejectionsPolicy(p *checks.Pass) {
	calls := readCalls(p)
	for c := range each(p) {
		var denied, all float64
		for _, h := range c {
			tr := calls.of(h)
			denied += tr.Denied.Window
			all += tr.Calls.Window.Count
		}
		of := checks.Count(denied, "request")
		if all >= denied {
			of = fmt.Sprintf("%.0f of %s", denied, checks.Count(all, "request"))
		}
		switch {
		case calls.gap != nil && denied == 0:
			p.Unknown(c.target(), calls.gap)
		case calls.elapsed == 0:
			p.Unknown(c.target(), collectors.Gapf(collectors.NotAsked, "the current denial rate needs a second sample"))
		case denied > 0:
			p.Info(c.target(), "denied %s %s by policy", of, calls.span()).About(c.ref()).Flag(condition.Notable).
				SawAmount(apiserver.HookCalls, "denied", checks.CountOf(denied), checks.NoLimit, "")
		default:
			p.OK(c.target(), "denied %s %s", of, calls.span()).
				SawAmount(apiserver.HookCalls, "denied", checks.CountOf(0), checks.NoLimit, "")
		}
	}
}
