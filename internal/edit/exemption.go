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
	return addMatchCondition(webhook, kube.ControlPlaneExemption, notOfControlPlane)
}

// ExemptJobController returns the change that lets the Job controller's updates of pods bypass a webhook.
// With those, it only removes its finalizer, or adopts or releases a pod.
func ExemptJobController(webhook string) Change {
	// Without --use-service-account-credentials, the controller has the user of kube-controller-manager.
	const isOtherRequest = `request.operation != "UPDATE" || request.resource.resource != "pods" || ` +
		`!(request.userInfo.username in ["` + kube.JobController + `", "system:kube-controller-manager"])`
	return addMatchCondition(webhook, kube.JobControllerExemption, isOtherRequest)
}

func addMatchCondition(webhook, name, expression string) Change {
	return Change{
		Op:    Append,
		Name:  "webhooks[name=" + webhook + "].matchConditions",
		Value: fmt.Sprintf("{name: %s, expression: %q}", name, expression),
	}
}
