package setup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/healthy"
	model "github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// fromRecord returns the repair that makes an object as it was in the last healthy run, if the record allows one.
// The repair of a change that data may depend on has no command, and gives the safe way.
func fromRecord(h healthy.History, object objects.Ref) (r checks.Remedy, ok bool) {
	name := strings.TrimPrefix(object.Namespace+"/"+object.Name, "/")
	o := h.Revert(object.Kind, name)
	if o == nil {
		return r, false
	}
	r = checks.Remedy{Risk: checks.Disruptive, Unless: onPurpose}
	if o.Revert.Unsafe != "" {
		r.Title = "revert the change to " + object.String() + " by hand, because " + o.Revert.Unsafe
		r.Action = o // for ktriage fix revert, which lists the refusal
		return r, true
	}
	r.Action, r.Cost = o, effect.Cost{Undo: effect.Journal}
	changes := slices.DeleteFunc(slices.Clone(o.Changes), func(c edit.Change) bool { return c.Op == edit.Restart })
	switch c := changes[0]; {
	case c.Op == edit.Delete:
		r.Title = "delete " + object.String() + ", which did not exist in " + healthy.Source
		r.Unless = "the " + object.Kind + " was created on purpose"
		r.Cost.GivesUp = model.LostByDeleting(object.Kind)
	case len(changes) == 1 && c.Op == edit.RestoreTemplate:
		r.Title = fmt.Sprintf("restore the pod template of %s from its previous revision", object)
	case c.Op == edit.Create:
		r.Title = "create " + object.String() + " again from the record of " + healthy.Source + ", which lacks most annotations"
		r.Unless = "the " + object.Kind + " was deleted on purpose"
	case len(changes) == 1 && c.Op == edit.Set && shortValue().MatchString(c.Value):
		r.Title = fmt.Sprintf("set %s of %s back to %s, as in %s", c.Name, object, strings.Trim(c.Value, `"`), healthy.Source)
	case len(changes) == 1 && c.Op == edit.Remove:
		r.Title = fmt.Sprintf("remove %s from %s, as in %s", c.Name, object, healthy.Source)
	default:
		r.Title = fmt.Sprintf("restore %s of %s as in %s", checks.List(changedParts(changes), 3), object, healthy.Source)
	}
	if object.Kind == "ConfigMap" && !h.IsOneEdit(object.Kind, name) {
		r.Cost.GivesUp = "every edit of the ConfigMap since that run"
	}
	if len(changes) < len(o.Changes) {
		r.Title += andRestart(object.Name)
	}
	return r, true
}

// shortValue matches a number or a word, as JSON.
var shortValue = lazyregexp.New(`^"?[\w./:-]{1,60}"?$`)

func changedParts(changes []edit.Change) (names []string) {
	for _, c := range changes {
		if c.Op == edit.RestoreTemplate {
			c.Name = "the pod template"
		}
		names = append(names, c.Name)
	}
	return slices.Compact(names)
}

func andRestart(addon string) string { return ", and restart the " + addon + " pods" }
