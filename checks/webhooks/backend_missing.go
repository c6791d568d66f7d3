package webhooks

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/webhooks"
	ranking "github.com/ktriage/ktriage/internal/analysis/impact"
)

//go:embed backend_missing.md
var backendMissingDoc string

// BackendMissing looks for admission webhooks behind whose Service nobody is.
var BackendMissing = &checks.Check{
	ID:        "webhook-backend-missing",
	Component: collectors.Webhooks,
	Title:     "every admission webhook's Service has a ready endpoint",
	Doc:       backendMissingDoc,
	Observes:  condition.WebhookBackendMissing,
	Needs:     append([]collectors.Any{webhooks.Backends, webhooks.Uninstalled, webhooks.Extensions}, configNeeds...),
	Remedies:  []checks.Remedy{showWebhook, reinstall, bypassAny},
	Run:       backendMissing,
}

var (
	showWebhook = checks.Remedy{
		Title:   "show the webhook's Service and rules",
		Command: "kubectl get {kind} {obj} -o yaml",
		Risk:    checks.ReadOnly,
	}
	reinstall = checks.Remedy{
		Title: "restore the webhook's Service and pods",
		If:    inUse,
		Risk:  checks.Disruptive,
	}
	// restoreBackend is all that helps a webhook that already fails open.
	restoreBackend = checks.Remedy{
		Title:   "find out why the webhook's backend is not running; objects admitted meanwhile were not checked",
		Command: "kubectl -n {service-ns} get services,endpointslices,pods",
		Risk:    checks.ReadOnly,
	}
)

func backendMissing(p *checks.Pass) {
	backends, gap := checks.One(p, webhooks.Backends)
	for c := range each(p) {
		t := c.target()
		if gap != nil {
			p.Unknown(t, gap)
			continue
		}
		var worst assessment
		var bad []hook
		var last string
		for _, h := range c {
			if h.Service.Name == "" {
				continue
			}
			b := backends[h.Service.ID()]
			trouble := b.Trouble(h.Service)
			if trouble == "" {
				last = fmt.Sprintf("Service %s has %s", h.Service.ID(), checks.Count(b.Ready, "ready endpoint"))
				if b.External != "" {
					last = fmt.Sprintf("Service %s is an ExternalName for %s, which is not checked", h.Service.ID(), b.External)
				}
				continue
			}
			bad = append(bad, h)
			if i := h.impact(); i.status > worst.status {
				worst = i.causedBy("%s", trouble).of(c, h)
			}
		}
		switch {
		case len(bad) > 0:
			// The report follows the first Service to its workload.
			slices.SortStableFunc(bad, func(a, b hook) int { return b.impact().status.Severity() - a.impact().status.Severity() })
			v := worst.report(p, t)
			if areLeftovers(p, bad) {
				removeLeftovers(p, v, bad[0].Service, reinstall)
			} else {
				adviseOnBackend(p, v, bad, backends)
			}
			if !slices.ContainsFunc(bad, hook.holdsAll) {
				v.Flag(ranking.Slight)
			}
			if !slices.ContainsFunc(bad, func(h hook) bool { return h.Closed }) {
				v.Flag(condition.Bypassed)
			}
			for _, h := range bad {
				v.Saw(webhooks.Backends, h.Service.ID(), backends[h.Service.ID()].Trouble(h.Service), "a ready endpoint", "").
					Saw(webhooks.Configured, h.Name+" failurePolicy", h.failurePolicy(), "", "")
				h.marks(v, h.impact().takes)
			}
		case last == "":
			p.Nothing(t, "is called by URL at %s, whose backend is not visible", c[0].Host)
		default:
			p.OK(t, "%s", last)
		}
	}
}

// adviseOnBackend adds the steps for webhooks whose backend may come back.
func adviseOnBackend(p *checks.Pass, v *checks.Verdict, bad []hook, backends map[string]webhooks.Backend) {
	if !slices.ContainsFunc(bad, func(h hook) bool { return h.Closed }) {
		v.OnlyRemedy(restoreBackend)
	}
	v.OnlyRemedy(showWebhook)
	if !narrow(p, v, bad, withoutBackend(backends), reinstall) {
		v.OnlyRemedy(reinstall)
	}
	v.OnlyRemedy(bypass{failing: bad, recipe: bypassAny.Action}.waysOut()...)
}
