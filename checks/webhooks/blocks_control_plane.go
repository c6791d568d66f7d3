package webhooks

import (
	"cmp"
	_ "embed"
	"maps"
	"path"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/policy"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed blocks_control_plane.md
var blocksControlPlaneDoc string

// BlocksControlPlane looks for a policy or webhook that denies the writes that
// leader election, kubelets and the scheduler depend on.
var BlocksControlPlane = &checks.Check{
	ID:        "admission-blocks-control-plane",
	Component: collectors.Webhooks,
	Title:     "admission allows lease renewals, status updates and bindings",
	Doc:       blocksControlPlaneDoc,
	Observes:  condition.AdmissionDenied,
	Needs:     []collectors.Any{apiserver.Requests, apiserver.PolicyDenials, apiserver.HookCalls, webhooks.Configured, functions.Enforced},
	Remedies:  exemptControlPlane,
	Run:       blocksControlPlane,
}

var exemptControlPlane = []checks.Remedy{
	{Title: "read the match rules of {obj}", Command: "kubectl get {kind} {obj} -o yaml", Risk: checks.ReadOnly},
	{
		Title: "edit {obj} to exempt {resource}, or to exempt the control plane's users (system:*)", Command: "kubectl edit {kind} {obj}",
		Risk: checks.Disruptive, Cost: effect.Cost{GivesUp: "the admission check of the exempted writes"},
	},
}

// controlPlaneWrites are the resources that no policy has a routine reason to deny.
var controlPlaneWrites = []struct{ group, resource string }{
	{"coordination.k8s.io", "leases"}, {"", "nodes/status"}, {"", "pods/binding"}, {"", "pods/status"}, {"", "nodes"},
	{"", "serviceaccounts/token"}, {"", "namespaces/finalize"}, {"discovery.k8s.io", "endpointslices"},
	{"apps", "deployments/status"}, {"apps", "replicasets/status"}, {"batch", "jobs/status"},
	{"certificates.k8s.io", "certificatesigningrequests"},
}

const (
	deniedAtLeast = 2 // a candidate for a lease retries every 2 to 4.4 s
	deniedSource  = "heuristic"
)

// A denier is a policy or webhook that denied requests in the window.
type denier struct {
	target collectors.Target
	ref    condition.Ref
	key    condition.Key
	name   string
	denied float64
	hook   hook // zero for a policy
	// isExempting is set for a webhook that has the exemption of the control plane already.
	isExempting bool
}

func blocksControlPlane(p *checks.Pass) {
	rejected, forbidden, gap := rejectedWrites(p)
	if gap != nil {
		p.Unknown(webhooks.All, gap)
		return
	}
	found := map[collectors.Target]*checks.Verdict{}
	var unseen *collectors.Gap
	for _, w := range controlPlaneWrites {
		resource := w.resource
		n := rejected[resource]
		if n < deniedAtLeast {
			continue
		}
		suspects, gap := deniers(p, w.group, resource)
		unseen = cmp.Or(unseen, gap)
		suspects = slices.DeleteFunc(suspects, func(d denier) bool { return d.denied < max(deniedAtLeast, n/2) })
		for _, d := range suspects {
			if found[d.target] == nil {
				found[d.target] = p.Warn(d.target, "denies writes to %s, and rejected %.0f of them during the run", resource, n).SaidOf(d.ref).Flag(condition.Failure)
				if d.key == condition.Webhook {
					found[d.target].Note(checks.NoteReason, "the denials come from its webhook %s", d.name)
				}
			}
			v := found[d.target].With(d.key, d.name).With(condition.Resource, resource).
				SawAmount(apiserver.Requests, "rejected writes to "+resource, checks.CountOf(n), checks.CountOf(deniedAtLeast), deniedSource)
			// The counters do not say what was denied, and RBAC also responds with 403.
			if len(suspects) > 1 || forbidden[resource] && d.denied != n {
				v.Flag(condition.Inferred)
			} else if x := policy.Find(p, d.name); d.key == condition.Policy && matches(x, w.group, resource) && !v.OwnRemediesOnly {
				v.OnlyRemedy(slices.Concat(exemptControlPlane, policy.OnlyWarn(x))...)
			} else if d.canExempt(w.group, resource) && !v.OwnRemediesOnly {
				v.OnlyRemedy(narrowingOf(configuration{d.hook}, func(hook) narrowing { return narrowing{controlPlane: true} }))
			}
		}
	}
	switch {
	case len(found) > 0:
	case unseen != nil:
		p.Unknown(webhooks.All, unseen)
	default:
		p.OK(webhooks.All, "no policy or webhook denied lease renewals, status updates or bindings in the window")
	}
}

// canExempt reports whether the denier is a webhook that would not get the writes of a resource if it exempted the control plane.
func (d denier) canExempt(group, resource string) bool {
	exempting := d.hook
	exempting.ExemptsControlPlane = true
	return d.key == condition.Webhook && !d.isExempting && plain(d.name) && !exempting.Takes(group, resource, admissionv1.Create, admissionv1.Update)
}

func matches(x functions.Policy, group, resource string) bool {
	return x.Matches(functions.Write{Operation: admissionv1.Create, Group: group, Resource: resource}) ||
		x.Matches(functions.Write{Operation: admissionv1.Update, Group: group, Resource: resource})
}

// rejectedWrites counts, by resource, the writes that failed with a status code
// that admission uses, and reports where that code was 403.
func rejectedWrites(p *checks.Pass) (rejected map[string]float64, forbidden map[string]bool, gap *collectors.Gap) {
	rejected, forbidden = map[string]float64{}, map[string]bool{}
	instances, gap := checks.All(p, apiserver.Requests)
	gap = noAnswer(instances, gap)
	for _, a := range instances {
		switch {
		case a.Gap != nil:
		case a.Value.Elapsed > 0:
			gap = nil
		case gap != nil:
			gap = collectors.Gapf(collectors.OutOfScope, "a single scrape does not show which writes are denied now")
		}
		for _, r := range a.Value.Rows {
			write := slices.Contains([]string{"POST", "PUT", "PATCH", "APPLY"}, r.Verb)
			if write && r.Window > 0 && slices.Contains([]string{"400", "403", "422"}, r.Code) {
				resource := path.Join(r.Resource, r.Subresource)
				rejected[resource] += r.Window
				forbidden[resource] = forbidden[resource] || r.Code == "403"
			}
		}
	}
	return rejected, forbidden, gap
}

// deniers lists the policies, and the webhooks that match a resource.
func deniers(p *checks.Pass, group, resource string) ([]denier, *collectors.Gap) {
	var out []denier
	policies, policyGap, _ := addTallies(p, apiserver.PolicyDenials)
	for _, name := range slices.Sorted(maps.Keys(policies)) {
		t := collectors.Target{Component: collectors.Webhooks, Name: policyKind + "/" + name}
		out = append(out, denier{t, policyRef(name), condition.Policy, name, policies[name].Window, hook{}, false})
	}
	calls := readCalls(p)
	hooks, hookGap := checks.One(p, webhooks.Configured)
	for _, x := range hooks {
		isExempting := x.ExemptsControlPlane
		// Controllers and network plugins also write those subresources, with ServiceAccounts that are not exempt.
		x.ExemptsControlPlane = x.ExemptsControlPlane && resource == "leases"
		if h := (hook{Hook: x}); h.Takes(group, resource, "CREATE", "UPDATE") {
			out = append(out, denier{configuration{h}.target(), configuration{h}.ref(), condition.Webhook, h.Name, calls.of(h).Denied.Window, h, isExempting})
		}
	}
	return out, cmp.Or(policyGap, hookGap)
}
