package webhooks

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

const uninstalledOnPurpose = "its software was uninstalled on purpose"

// isUninstalled reports whether the backend of an object seems to be gone for good. A GitOps tool may install it again.
func isUninstalled(p *checks.Pass, backend webhooks.Service, owner ownership.Owner) bool {
	uninstalled, _ := checks.One(p, webhooks.Uninstalled) // without it, any backend may come back
	isManaged := slices.Contains([]ownership.Tool{ownership.ArgoCD, ownership.Flux, ownership.OLM}, owner.Tool)
	return !isManaged && slices.Contains(uninstalled, backend.ID())
}

// areLeftovers reports whether the backends of all the webhooks seem to be gone for good.
func areLeftovers(p *checks.Pass, hooks []hook) bool {
	return !slices.ContainsFunc(hooks, func(h hook) bool { return !isUninstalled(p, h.Service, h.Owner) || !plain(h.Name) })
}

// isSameAddOn reports whether two Services count as one installation.
func isSameAddOn(a, b webhooks.Service) bool {
	return a.Namespace == b.Namespace && (!a.IsInSharedNamespace() || a.Name == b.Name)
}

// removeLeftovers adds one repair that removes every webhook and APIService of the add-on whose Service is gone.
// restore is the repair for a backend that was lost by accident.
func removeLeftovers(p *checks.Pass, v *checks.Verdict, gone webhooks.Service, restore checks.Remedy) {
	var steps []checks.Remedy
	for _, c := range configurations(p) {
		leftovers := slices.DeleteFunc(slices.Clone(c), func(h hook) bool {
			return !isSameAddOn(h.Service, gone) || !areLeftovers(p, []hook{h})
		})
		if len(leftovers) > 0 {
			steps = append(steps, removeWebhooks(c, leftovers))
		}
	}
	extensions, _ := checks.One(p, webhooks.Extensions) // their own check reports the gap
	for _, e := range extensions {
		if isSameAddOn(e.Service, gone) && !e.Available && isUninstalled(p, e.Service, e.Owner) {
			steps = append(steps, removeAPIService(e))
		}
	}
	v.Note(checks.NoteReason, "namespace %s is gone or has no workload for that Service, so an uninstall has probably left this behind", gone.Namespace)
	if gone.IsInSharedNamespace() {
		v.With(addon.Faulty, "Service "+gone.ID())
	} else {
		v.With(addon.Faulty, "Namespace "+gone.Namespace)
	}
	v.OnlyRemedy(asOneRepair(steps)...).OnlyRemedy(restore)
}

// removeWebhooks removes some webhooks of a configuration.
func removeWebhooks(c configuration, leftovers []hook) checks.Remedy {
	first := leftovers[0]
	action := &edit.Object{Resource: first.Kind, Name: first.Config, Owner: ownerAfterUninstall(first.Owner), IsLeftover: true}
	var names []string
	for _, h := range leftovers {
		names = append(names, h.Name)
		action.Changes = append(action.Changes, edit.Change{Op: edit.Remove, Name: "webhooks[name=" + h.Name + "]"})
	}
	title := "remove the leftover webhooks from " + c.ref().String()
	if len(leftovers) == len(c) {
		title = "delete the leftover " + c.ref().String()
		action.Changes = []edit.Change{{Op: edit.Delete}}
	}
	purpose := "validation"
	if first.Kind == webhooks.Mutating {
		purpose = "mutation"
	}
	return removal(title, action, "the "+purpose+" of requests by "+checks.List(names, 2))
}

func removeAPIService(e webhooks.Extension) checks.Remedy {
	action := &edit.Object{Resource: "apiservice", Name: e.Name, Owner: ownerAfterUninstall(e.Owner), IsLeftover: true}
	action.Changes = []edit.Change{{Op: edit.Delete}}
	r := removal("delete the leftover "+apiServiceRef(e.Name).String(), action, "the API "+e.GroupVersion())
	r.If = "" // unlike a webhook, it protects nothing while its backend is gone
	return r
}

// stopConversions adds the repair for CRDs whose conversion webhook was uninstalled. Deleting a CRD would delete its objects.
func stopConversions(v *checks.Verdict, crds []string, owner ownership.Owner) {
	var steps []checks.Remedy
	for _, name := range slices.Compact(slices.Sorted(slices.Values(crds))) {
		changes := []edit.Change{{Op: edit.Remove, Name: "spec.conversion.webhook"}, {Op: edit.Set, Name: "spec.conversion.strategy", Value: "None"}}
		steps = append(steps, checks.Remedy{
			Title:  "remove the leftover conversion webhook from " + crdRef(name).String(),
			If:     uninstalledOnPurpose,
			Action: &edit.Object{Resource: "customresourcedefinition", Name: name, Owner: owner, Changes: changes},
			Risk:   checks.Disruptive,
			Cost: effect.Cost{
				Undo: effect.Journal,
				GivesUp: "the fields that only an object's stored version has, for good once that object is written; " +
					"undo this before you back up those objects or install their software again",
			},
		})
	}
	v.OnlyRemedy(asOneRepair(steps)...).OnlyRemedy(restoreConverter)
}

func removal(title string, action *edit.Object, lost string) checks.Remedy {
	return checks.Remedy{
		Title:  title,
		If:     uninstalledOnPurpose,
		Action: action,
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Confined: true, Undo: effect.Journal, GivesUp: lost + ", until its software is installed again"},
	}
}

// ownerAfterUninstall leaves out Helm, because there is no release left that could create the object again.
func ownerAfterUninstall(o ownership.Owner) ownership.Owner {
	if o.Tool == ownership.Helm {
		return ownership.Owner{}
	}
	return o
}
