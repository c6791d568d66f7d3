package ownerchain

import (
	"slices"

	"github.com/ktriage/ktriage/internal/model/ownership"
)

// hasCondition reports whether an object of Flux has a condition with a status, "True" or "False".
func hasCondition(o *object, kind, status string) bool {
	return slices.ContainsFunc(items(o.Object, "status.conditions"), func(c any) bool {
		return text(c, "type") == kind && text(c, "status") == status
	})
}

// A Backend says what the owner of a webhook configuration has to do with the Services of its webhooks.
// It is empty if the owner's status gives no reason to think that any source still has them.
type Backend string

// The relations.
const (
	// InSource means that the owner lists such a Service, or that its sync fails. The webhook itself may reject its backend.
	InSource Backend = "in source"
	// Elsewhere means that the owner installs no workload in their namespaces, so another owner may have the backend.
	Elsewhere Backend = "elsewhere"
)

func (t *tracer) backendUnder(owner *object) Backend {
	managed := managedObjects(owner)
	var relation Backend
	for _, hook := range items(t.live.Object, "webhooks") {
		at := value(hook, "clientConfig.service")
		service := ownership.Ref{Kind: "Service", Namespace: text(at, "namespace"), Name: text(at, "name")}
		isWorkloadThere := func(r ownership.Ref) bool { return r.Group == "apps" && r.Namespace == service.Namespace }
		switch {
		case slices.Contains(managed, service), hasCondition(owner, "Ready", "False"):
			return InSource
		case len(managed) > 0 && !slices.ContainsFunc(managed, isWorkloadThere):
			relation = Elsewhere
		}
	}
	return relation
}

// isSyncing reports whether an Application's sync is requested, runs or waits for a retry. That goes on without spec.syncPolicy.automated.
func isSyncing(o *object) bool {
	isBusy := value(o.Object, "operation") != nil || text(o.Object, "status.operationState.phase") == "Running"
	return o.GetKind() == ownership.Application.Kind && isBusy
}
