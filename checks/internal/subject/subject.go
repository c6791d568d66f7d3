// Package subject names the API objects that findings are about.
package subject

import (
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
)

// Object returns the reference to an object whose id is "namespace/name", or its name if it is cluster-scoped.
func Object(kind, id string) condition.Ref {
	ref := condition.Ref{Kind: condition.RefKind(kind), Name: id}
	if namespace, name, ok := strings.Cut(id, "/"); ok {
		ref.Namespace, ref.Name = namespace, name
	}
	return ref
}
