package edit

import (
	"fmt"

	"github.com/ktriage/ktriage/internal/kube"
)

// notOfControlPlane is a CEL expression that is false for the requests without which the control plane stops.
// Those are the writes of Leases, and the status updates, bindings, tokens and reviews of its components and of kubelets.
// A pod that one of them creates is still sent to the webhook.
const notOfControlPlane = `request.resource.group != 'coordination.k8s.io' && !(` +
	`(request.userInfo.username.startsWith('system:node:') || ` +
	`request.userInfo.username in ['system:apiserver', 'system:kube-controller-manager', 'system:kube-scheduler']) && ` +
	`((has(request.subResource) && request.subResource != '') || ` +
	`request.resource.resource in ['nodes', 'events', 'subjectaccessreviews', 'tokenreviews']))`

// Exemption returns the change that [ExemptControlPlane] stands for.
func Exemption(webhook string) Change {
	return Change{
		Op:    Append,
		Name:  "webhooks[name=" + webhook + "].matchConditions",
		Value: fmt.Sprintf("{name: %s, expression: %q}", kube.ControlPlaneExemption, notOfControlPlane),
	}
}
