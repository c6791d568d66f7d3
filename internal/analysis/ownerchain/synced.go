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

// isSyncedWithoutBackend reports whether an owner's latest sync has succeeded, and had the edited webhook configuration but none
// of its Services. A failed sync shows nothing, because the webhook itself may have rejected its backend.
func (t *tracer) isSyncedWithoutBackend(owner *object) bool {
	managed, hooks := managedObjects(owner), items(t.live.Object, "webhooks")
	hasManagedService := func(hook any) bool {
		service := value(hook, "clientConfig.service")
		return slices.Contains(managed, ownership.Ref{Kind: "Service", Namespace: text(service, "namespace"), Name: text(service, "name")})
	}
	hasSucceeded := hasCondition(owner, "Ready", "True") || text(owner.Object, "status.sync.status") == "Synced"
	return hasSucceeded && len(hooks) > 0 && slices.Contains(managed, t.ref) && !slices.ContainsFunc(hooks, hasManagedService)
}

// isSyncing reports whether an Application's sync is requested, runs or waits for a retry. That goes on without spec.syncPolicy.automated.
func isSyncing(o *object) bool {
	isBusy := value(o.Object, "operation") != nil || text(o.Object, "status.operationState.phase") == "Running"
	return o.GetKind() == ownership.Application.Kind && isBusy
}
