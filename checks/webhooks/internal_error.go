package webhooks

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed internal_error.md
var internalErrorDoc string

// InternalError looks for webhooks whose answers the API server cannot use.
var InternalError = &checks.Check{
	ID:        "webhook-internal-error",
	Component: collectors.Webhooks,
	Title:     "webhooks return valid responses",
	Doc:       internalErrorDoc,
	Observes:  condition.WebhookFailing,
	Needs:     append([]collectors.Any{apiserver.HookCalls}, configNeeds...),
	Remedies: []checks.Remedy{
		{
			Title:   "find the invalid webhook response in the API server logs",
			Command: "{logs kube-apiserver} | grep -iE 'webhook|patch'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "show the webhook's Service and rules",
			Command: "kubectl get {kind} {obj} -o yaml",
			Risk:    checks.ReadOnly,
		},
	},
	Run: internalError,
}

func internalError(p *checks.Pass) {
	calls := readCalls(p)
	for c := range each(p) {
		var now, before float64
		v := func(v *checks.Verdict) {
			for _, h := range c {
				tr := calls.of(h)
				v.SawAmount(apiserver.HookCalls, h.Name+" answers of no use", checks.CountOf(tr.Internal.Window), checks.CountOf(0), "")
			}
		}
		for _, h := range c {
			tr := calls.of(h)
			now += tr.Internal.Window
			before += tr.Internal.Lifetime - tr.Internal.Window
		}
		switch {
		case calls.gap != nil && now == 0:
			p.Unknown(c.target(), calls.gap)
		case now > 0:
			v(p.Warn(c.target(), "the API server rejected %s %s because of an invalid webhook response", checks.Count(now, "request"), calls.span()).About(c.ref()))
		case calls.elapsed == 0 && before > 0:
			p.Unknown(c.target(), collectors.Gapf(collectors.NotAsked, "%s rejected for invalid webhook responses since the API servers started; the current rate needs a second sample", checks.Count(before, "request")))
		default:
			v(p.OK(c.target(), "no invalid responses %s; %.0f before", calls.span(), before))
		}
	}
}
