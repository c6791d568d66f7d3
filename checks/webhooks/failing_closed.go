package webhooks

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed failing_closed.md
var failingClosedDoc string

// FailingClosed looks for requests that are refused because a webhook cannot be
// called.
var FailingClosed = &checks.Check{
	ID:        "webhook-failing-closed",
	Component: collectors.Webhooks,
	Title:     "no request is rejected because a webhook call fails",
	Doc:       failingClosedDoc,
	Observes:  condition.WebhookFailing,
	Needs:     append([]collectors.Any{apiserver.HookCalls, controllers.Refused, webhooks.Uninstalled, webhooks.Extensions}, configNeeds...),
	Remedies:  []checks.Remedy{findCallErrors, showWebhook, repairBackend, bypassAny},
	Run:       failingClosed,
}

var (
	findCallErrors = checks.Remedy{
		Title:   "find the webhook errors in the API server logs",
		Command: "{logs kube-apiserver} | grep -i 'failed calling webhook'",
		Risk:    checks.ReadOnly,
	}
	repairBackend = checks.Remedy{Title: "repair the webhook's backend, or the API server's route to that backend", If: inUse, Risk: checks.Disruptive}
)

func failingClosed(p *checks.Pass) {
	calls := readCalls(p)
	for c := range each(p) {
		t := c.target()
		var worst assessment
		var okay string
		var bad []hook
		closed := 0
		for _, h := range c {
			if !h.Closed {
				continue
			}
			closed++
			tr := calls.of(h)
			r, refused := refusedBy(p, h)
			if tr.Failed.Window == 0 && !refused {
				okay = fmt.Sprintf("no webhook call failed %s", calls.span())
				if before := tr.Failed.Lifetime; before > 0 {
					okay = fmt.Sprintf("none of %s failed %s; %.0f before", checks.Count(tr.Calls.Window.Count, "call"), calls.span(), before)
				}
				continue
			}
			bad = append(bad, h)
			found := failing(h, calls, tr, r, refused)
			if found.status > worst.status {
				worst = found.of(c, h)
			}
		}
		switch {
		case len(bad) > 0:
			v := worst.report(p, t)
			if areLeftovers(p, bad) {
				removeLeftovers(p, v, bad[0].Service, reinstall)
			} else {
				adviseOnCalls(p, v, calls, bypass{failing: bad, behind: hooksBehind(p, calls, bad), isHanging: worst.timedOut, recipe: bypassAny.Action})
			}
			for _, h := range bad {
				saw(v, calls, h, p)
			}
		case closed == 0:
			p.Nothing(t, "fails open (failurePolicy=Ignore)")
		case calls.gap != nil:
			p.Unknown(t, calls.gap)
		default:
			p.OK(t, "%s", okay)
		}
	}
}

// adviseOnCalls adds the steps for webhooks whose backend exists, and cannot be called.
func adviseOnCalls(p *checks.Pass, v *checks.Verdict, calls calls, b bypass) {
	v.OnlyRemedy(findCallErrors, showWebhook)
	if !narrow(p, v, b.failing, unlessWorking(calls, b.failing, whileRejecting), repairBackend) {
		v.OnlyRemedy(repairBackend)
	}
	v.OnlyRemedy(b.waysOut()...)
}

// failing judges a webhook for want of which requests are, or were last seen
// to be, refused.
func failing(h hook, calls calls, tr apiserver.HookTraffic, r controllers.Refusal, refused bool) assessment {
	s := checks.Warning
	if len(h.Vital()) > 0 {
		s = checks.Critical
	}
	found := assess(s, "the API server rejected %s %s because it failed calling the webhook (failurePolicy=Fail)", checks.Count(tr.Failed.Window, "request"), calls.span())
	if !refused {
		return found
	}
	found.addRefusal(r, false)
	pods := checks.Count(r.Missing, "pod") + " cannot be created because the webhook call failed"
	if because := why(r.Message); because != "" {
		pods += " (" + because + ")"
	}
	if tr.Failed.Window > 0 {
		found.Effect = pods
		return found
	}
	found.Cause = pods
	if tr.Calls.Window.Count > 0 { // it answers now: what is refused will be tried again
		found.status = checks.Warning
		found.note(checks.NoteCaveat, "all of %s %s succeeded", checks.Count(tr.Calls.Window.Count, "call"), calls.span())
	}
	return found
}

// saw keeps the evidence of one webhook.
func saw(v *checks.Verdict, calls calls, h hook, p *checks.Pass) {
	tr := calls.of(h)
	v.SawAmount(apiserver.HookCalls, h.Name+" failed "+calls.span(), checks.CountOf(tr.Failed.Window), checks.CountOf(0), "").
		SawAmount(apiserver.HookCalls, h.Name+" failed before", checks.CountOf(tr.Failed.Lifetime-tr.Failed.Window), checks.NoLimit, "")
	if r, ok := refusedBy(p, h); ok {
		v.Saw(controllers.Refused, r.Example, r.Message, "", "").Mark("refuses=pods")
	}
	h.marks(v, h.Vital())
}
