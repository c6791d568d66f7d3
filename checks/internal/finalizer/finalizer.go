// Package finalizer has the repairs of objects that wait for a finalizer.
package finalizer

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// Repairs returns those of the objects of a namespace that the finalizers hold. The removal has a command only for one finalizer in one
// namespace, because the controller of another may still be at work.
// Kubernetes' own finalizers protect volumes that are in use and the order of deletion, so their removal is never suggested.
func Repairs(namespace string, finalizers ...string) []checks.Remedy {
	names := checks.List(finalizers, 3)
	if slices.ContainsFunc(finalizers, edit.IsBuiltInFinalizer) {
		return []checks.Remedy{{Title: "unblock what the finalizer " + names + " waits for, such as a pod that uses the volume", Risk: checks.Disruptive}}
	}
	removal := checks.Remedy{
		Title:  "remove the finalizer " + names + " from the deleted objects",
		If:     "that controller was uninstalled",
		Risk:   checks.Dangerous,
		Effect: effect.Unrelated,
		Cost:   effect.Cost{GivesUp: "those objects for good, and that controller's cleanup of what they created, such as cloud resources"},
	}
	isInvalid := func(name string) bool { return len(validation.IsQualifiedName(name)) > 0 }
	if namespace != "" && len(finalizers) == 1 && !slices.ContainsFunc(finalizers, isInvalid) {
		removal.Title += " in namespace " + namespace
		removal.Action = &edit.Finalizers{Namespace: namespace, Names: finalizers}
	}
	return []checks.Remedy{
		{Title: "get the controller that owns the finalizer " + names + " running again", If: "that controller is still installed", Risk: checks.Disruptive},
		removal,
	}
}
