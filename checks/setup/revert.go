package setup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	model "github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// fromRecord returns the repair for a difference between an object and the last healthy run.
// If the difference may be deliberate, it is attached to the finding.
func fromRecord(v *checks.Verdict, revert healthy.Revert, object objects.Ref) checks.Remedy {
	if !revert.IsFault {
		v.Attach(&drift.Difference{
			Setting: revert.Setting, Summary: revert.Summary, Words: revert.Words, IsUnrivaled: revert.IsUnrivaled,
			Reverts: []*edit.Revert{revert.Edit.Revert},
		})
	}
	return repairOf(revert, object)
}

// recordedName is the name of an object in a record.
func recordedName(object objects.Ref) string {
	return strings.TrimPrefix(object.Namespace+"/"+object.Name, "/")
}

// repairOf describes a revert. That of a change which data may depend on has no command, and gives the safe way.
func repairOf(revert healthy.Revert, object objects.Ref) (r checks.Remedy) {
	o := revert.Edit
	r = checks.Remedy{Risk: checks.Disruptive, Unless: onPurpose}
	if o.Revert.Unsafe != "" {
		r.Title = "revert the change to " + object.String() + " by hand, because " + o.Revert.Unsafe
		r.Action = o // for ktriage fix revert, which lists the refusal
		return r
	}
	r.Action, r.Cost = o, effect.Cost{Undo: effect.Journal, GivesUp: revert.Loses}
	changes := slices.DeleteFunc(slices.Clone(o.Changes), func(c edit.Change) bool { return c.Op == edit.Restart })
	switch c := changes[0]; {
	case c.Op == edit.Delete:
		r.Title = "delete " + object.String() + ", which did not exist in " + healthy.Source
		r.Unless = "the " + object.Kind + " was created on purpose"
		r.Cost.GivesUp = model.LostByDeleting(object.Kind)
	case c.Op == edit.RestoreTemplate:
		r.Title = restoreTemplateTitle(object, c.Name)
	case c.Op == edit.Create:
		r.Title = "create " + object.String() + " again from the record of " + healthy.Source + ", which lacks most annotations"
		r.Unless = "the " + object.Kind + " was deleted on purpose"
	case object.Kind == "ConfigMap" && revert.Summary != "":
		r.Title = fmt.Sprintf("in %s, take back one change since %s: %s", object, healthy.Source, revert.Summary)
	case len(changes) == 1 && c.Op == edit.Set && shortValue().MatchString(c.Value):
		r.Title = fmt.Sprintf("set %s of %s back to %s, as in %s", c.Name, object, strings.Trim(c.Value, `"`), healthy.Source)
	case len(changes) == 1 && c.Op == edit.Remove:
		r.Title = fmt.Sprintf("remove %s from %s, as in %s", c.Name, object, healthy.Source)
	default:
		r.Title = fmt.Sprintf("restore %s of %s as in %s", checks.List(changedParts(changes), 3), object, healthy.Source)
	}
	if len(changes) < len(o.Changes) {
		r.Title += andRestart(object.Name)
	}
	return r
}

// shortValue matches a number or a word, as JSON.
var shortValue = lazyregexp.New(`^"?[\w./:-]{1,60}"?$`)

func changedParts(changes []edit.Change) (names []string) {
	for _, c := range changes {
		names = append(names, c.Name)
	}
	return slices.Compact(names)
}

// restoreTemplateTitle describes [edit.RestoreTemplate].
func restoreTemplateTitle(workload objects.Ref, path string) string {
	if path == edit.PodTemplate {
		return fmt.Sprintf("restore the pod template of %s from its previous revision", workload)
	}
	return fmt.Sprintf("give %s of %s its previous value, from the revision history", path, workload)
}

func andRestart(addon string) string { return ", and restart the " + addon + " pods" }
