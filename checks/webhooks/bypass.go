package webhooks

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/edit"
)

// A bypass lets requests pass webhooks that cannot be called.
type bypass struct {
	failing []hook // of one configuration
	// behind has the webhooks of other configurations that would reject the same requests next.
	behind []configuration
	// isHanging says that calls run into their timeout, so requests would still wait that long.
	isHanging bool
	// recipe, if set, makes the same bypass for many configurations.
	recipe checks.Action
}

// waysOut returns what follows the repair of the webhooks: the bypass, and then the deletion.
func (b bypass) waysOut() (out []checks.Remedy) {
	closed := slices.DeleteFunc(slices.Clone(b.failing), func(h hook) bool { return !h.Closed })
	if len(closed) > 0 {
		first := b.failOpen(closed, "the webhook")
		first.If = cannotWait
		first.Equivalent = b.recipe
		out = append(out, first)
		for _, c := range b.behind {
			out = append(out, b.failOpen(c, c.ref().String()))
		}
		out = asOneRepair(out)
	}
	h := b.failing[0]
	return append(out, checks.Remedy{
		Title: "delete the webhook configuration", If: "the software that installed the webhook was removed",
		Action: &edit.Object{Resource: h.Kind, Name: h.Config, Owner: h.Owner, Changes: []edit.Change{{Op: edit.Delete}}},
		Risk:   checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal, GivesUp: "every webhook in this configuration"},
	})
}

// failOpen returns the edit of some webhooks of one configuration.
func (b bypass) failOpen(hooks []hook, name string) checks.Remedy {
	r := checks.Remedy{
		Title:  "set failurePolicy=Ignore on " + name,
		Action: change(hooks, edit.Set, "failurePolicy", "Ignore"),
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "the webhook's protection for as long as calls to it fail"},
	}
	object, isEditable := r.Action.(*edit.Object)
	slow := slices.DeleteFunc(slices.Clone(hooks), func(h hook) bool { return h.Wait < unbearableWait })
	if !b.isHanging || !isEditable || len(slow) == 0 {
		return r
	}
	for _, h := range slow {
		object.Changes = append(object.Changes, edit.Change{Op: edit.Set, Name: "webhooks[name=" + h.Name + "].timeoutSeconds", Value: "1"})
	}
	r.Title += ", and lower its timeout to 1s"
	r.Cost.GivesUp += " or take over 1s"
	return r
}

// hooksBehind returns the fail-closed webhooks that have the backend and a vital resource of failing ones, and that get no calls.
// The API server stops at the first webhook that fails, so a validating webhook is silent behind a mutating one.
func hooksBehind(p *checks.Pass, calls calls, failing []hook) (behind []configuration) {
	isBehind := func(h hook) bool {
		isNext := slices.ContainsFunc(failing, func(first hook) bool {
			sharesResource := slices.ContainsFunc(h.Vital(), func(resource string) bool { return slices.Contains(first.Vital(), resource) })
			isCalledLater := first.Kind == webhooks.Mutating && h.Kind != webhooks.Mutating
			return isCalledLater && sharesResource && h.sharesBackend(first) && h.Service.Port == first.Service.Port
		})
		hasNoCalls := calls.gap == nil && calls.of(h).Calls.Window.Count == 0
		return isNext && h.Closed && plain(h.Name) && hasNoCalls
	}
	for _, c := range configurations(p) {
		if hooks := slices.DeleteFunc(slices.Clone(c), func(h hook) bool { return !isBehind(h) }); len(hooks) > 0 {
			behind = append(behind, hooks)
		}
	}
	return behind
}
