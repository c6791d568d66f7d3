// Package subject names the API objects that findings are about.
package subject

import (
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/objects"
)

// Object returns the reference to an object whose id is "namespace/name", or its name if it is cluster-scoped.
func Object(kind, id string) condition.Ref {
	ref := condition.Ref{Kind: condition.RefKind(kind), Name: id}
	if namespace, name, ok := strings.Cut(id, "/"); ok {
		ref.Namespace, ref.Name = namespace, name
	}
	return ref
}

// OfResource returns the reference to an object of a resource, given as "plural" or "plural.group". The resource stands
// for a kind that is not known.
func OfResource(resource, namespace, name string) condition.Ref {
	path := "/api/v1/" + resource
	if plural, group, ok := strings.Cut(resource, "."); ok {
		path = "/apis/" + group + "/v1/" + plural
	}
	ref := condition.Ref{Kind: condition.RefKind(resource), Namespace: namespace, Name: name}
	if kind, ok := objects.ForPath(path); ok {
		ref.Kind = condition.RefKind(kind.Name)
	} else if resource == "secrets" { // package objects never reads them
		ref.Kind = "Secret"
	}
	return ref
}
