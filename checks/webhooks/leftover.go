package webhooks

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/edit"
)

// leftoverReason says why a webhook counts as left over.
const leftoverReason = "namespace %s is gone or has no workload, so an uninstall has probably left the webhook behind"

// areLeftovers reports whether the backends of all the webhooks seem to be gone for good.
func areLeftovers(p *checks.Pass, hooks []hook) bool {
	uninstalled, _ := checks.One(p, webhooks.Uninstalled) // without it, any backend may come back
	mayComeBack := func(h hook) bool {
		isManaged := slices.Contains([]edit.Tool{edit.ArgoCD, edit.Flux, edit.OLM}, h.Owner.Tool)
		return isManaged || !slices.Contains(uninstalled, h.Service.ID()) || !plain(h.Name)
	}
	return !slices.ContainsFunc(hooks, mayComeBack)
}

// removeLeftovers returns the repairs of some webhooks of a configuration whose backend seems to be gone for good.
// The second is for a backend that was lost by accident.
func removeLeftovers(c configuration, leftovers []hook) []checks.Remedy {
	first := leftovers[0]
	action := &edit.Object{Resource: first.Kind, Name: first.Config, Owner: first.Owner}
	if action.Owner.Tool == edit.Helm { // there is no release left that could create it again
		action.Owner = edit.Owner{}
	}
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
	givesUp := "the " + purpose + " of requests by " + checks.List(names, 2) + ", until its software is installed again"
	return []checks.Remedy{{
		Title:  title,
		If:     "its software was uninstalled on purpose",
		Action: action,
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Confined: true, Undo: effect.Journal, GivesUp: givesUp},
	}, reinstall}
}
