// Package finalizer has the repairs of objects that wait for a finalizer.
package finalizer

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
)

// Repairs returns those of an object that the finalizers hold. Kubernetes' own finalizers protect volumes that are
// in use and the order of deletion, so their removal is never suggested.
func Repairs(finalizers ...string) []checks.Remedy {
	names := checks.List(finalizers, 3)
	if slices.ContainsFunc(finalizers, builtIn) {
		return []checks.Remedy{{Title: "unblock what the finalizer " + names + " waits for, such as a pod that uses the volume", Risk: checks.Disruptive}}
	}
	return []checks.Remedy{
		{Title: "get the controller that owns the finalizer " + names + " running again", If: "that controller is still installed", Risk: checks.Disruptive},
		{
			Title: "clean up what that controller managed outside the cluster, and remove the finalizer",
			Risk:  checks.Dangerous,
			If:    "that controller was uninstalled", Effect: effect.Unrelated,
		},
	}
}

// builtIn reports whether a finalizer is one of Kubernetes' own, which have no domain or a reserved one.
func builtIn(finalizer string) bool {
	domain, _, qualified := strings.Cut(finalizer, "/")
	return !qualified && !strings.Contains(domain, ".") || strings.HasSuffix("."+domain, ".kubernetes.io") || strings.HasSuffix("."+domain, ".k8s.io")
}
