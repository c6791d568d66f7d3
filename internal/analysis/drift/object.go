package drift

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// OfOrigin returns the drift of an API object that a problem was traced to. Its good value is unknown.
func OfOrigin(o origin.Origin) Drift {
	object := condition.Ref{Kind: condition.RefKind(o.Kind), Namespace: o.Namespace, Name: o.Name}
	d := Drift{
		Kind:    TracedObject,
		Address: Address{Object: object.String(), Setting: o.Field},
		Changed: o.Action == origin.Created || o.Action == origin.Written,
		At:      o.Time,
		Origin:  &o,
	}
	if o.Action == origin.Created {
		d.Edit = setup.Added
	}
	return d
}

// A Difference describes a drift of an API object that may be a mistake, or a deliberate change.
// A check attaches a pointer to it to the finding whose remedies take it back.
type Difference struct {
	// Setting is the path of a field, or the name of a plugin or key in a file. It is empty for a whole object.
	Setting string
	// Summary names it in a few words.
	Summary string
	// Words identify it in an error: a message names it if it contains every word of one list.
	Words [][]string
	// IsUnrivaled is set if no other difference of the object is as likely to be the mistake.
	IsUnrivaled bool
	// Reverts are those of the edits that take it back.
	Reverts []*edit.Revert
}

// OfObjects returns a drift for each remedy of some findings that takes back the change of an API object.
func OfObjects(findings ...checks.Finding) List {
	var all List
	for i := range findings {
		f := &findings[i]
		for _, r := range f.Remedies {
			if o, isObject := r.Action.(*edit.Object); isObject && o.Revert != nil {
				all = append(all, ofObject(f, r, o))
			}
		}
	}
	return all
}

func ofObject(f *checks.Finding, r checks.Remedy, o *edit.Object) Drift {
	d := Drift{Kind: ObjectDifference, Finding: f, Remedy: &r, Target: o}
	for _, difference := range checks.Attachments[*Difference](*f) {
		if slices.Contains(difference.Reverts, o.Revert) {
			d.Difference = difference
			d.Setting = difference.Setting
			d.suspect.Words = difference.Words
		}
	}
	return d
}

// IsOf reports whether an ObjectDifference is in an object.
func (d Drift) IsOf(object condition.Ref) bool {
	isOfKind := strings.EqualFold(d.Target.Resource, string(object.Kind))
	return isOfKind && d.Target.Namespace == object.Namespace && d.Target.Name == object.Name
}

// In returns the differences in the object of an edit.
func (l List) In(o *edit.Object) List {
	object := condition.Ref{Kind: condition.RefKind(o.Resource), Namespace: o.Namespace, Name: o.Name}
	return slices.DeleteFunc(slices.Clone(l), func(other Drift) bool { return !other.IsOf(object) })
}

// RevertedBy returns the difference that a remedy takes back.
func (l List) RevertedBy(r checks.Remedy) (Drift, bool) {
	for _, d := range l {
		if d.Target.Revert == edit.RevertOf(r.Action) {
			return d, true
		}
	}
	return Drift{}, false
}
