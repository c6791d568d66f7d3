package webhooks

import (
	_ "embed"
	"fmt"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/webhooks"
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
	Needs:     append([]collectors.Any{webhooks.Backends, webhooks.Uninstalled}, configNeeds...),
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
			v := worst.report(p, t)
			if areLeftovers(p, bad) {
				v.Note(checks.NoteReason, leftoverReason, bad[0].Service.Namespace)
				v.OnlyRemedy(removeLeftovers(c, bad)...)
			} else {
				adviseOnBackend(v, bad, backends)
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
func adviseOnBackend(v *checks.Verdict, bad []hook, backends map[string]webhooks.Backend) {
	if !slices.ContainsFunc(bad, func(h hook) bool { return h.Closed }) {
		v.OnlyRemedy(restoreBackend)
	}
	v.OnlyRemedy(showWebhook).OnlyRemedy(repairsOf(bad, backends)...)
	if slices.ContainsFunc(bad, func(h hook) bool { return rejectsOwnBackend(h, backends[h.Service.ID()]) }) {
		v.Flag(condition.BlocksOwnBackend)
	}
}

// repairsOf restores the backends of some webhooks. If one of them would reject that, the bypass comes first.
func repairsOf(bad []hook, backends map[string]webhooks.Backend) []checks.Remedy {
	ways := waysOut(bad, openRecipe)
	if !slices.ContainsFunc(bad, func(h hook) bool { return rejectsOwnBackend(h, backends[h.Service.ID()]) }) {
		return slices.Insert(ways, 0, reinstall)
	}
	ways[0].Title, ways[0].If = "set failurePolicy=Ignore, because the webhook also blocks the writes that would restore its own pods", ""
	return slices.Insert(ways, 1, checks.Remedy{
		Title: "restore the webhook's Service and pods; once they are ready, set failurePolicy back to Fail", If: inUse, Then: true, Risk: checks.Disruptive,
	})
}

// rejectsOwnBackend reports whether a webhook intercepts a write that its backend needs: of its Service, or of a new pod.
func rejectsOwnBackend(h hook, b webhooks.Backend) bool {
	if !h.Closed || h.reach == nil || !h.reach.Own || h.Conditions > 0 {
		return false
	}
	takesAll := func(resource string, op admissionv1.OperationType) bool {
		return h.Objects.Empty() && h.Takes("", resource, op)
	}
	switch {
	case !b.Exists && takesAll("services", admissionv1.Create):
		return true
	case b.Ready > 0: // the Service lacks the port
		return takesAll("services", admissionv1.Update)
	}
	return takesAll("pods/binding", admissionv1.Create) || (h.Takes("", "pods", admissionv1.Create) && takesOwn(h, b))
}
