package drift

import (
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/origin"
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
