package kube

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// Desired returns the value of a field such as spec.replicas or spec.parallelism, which defaults to 1.
func Desired(n *int32) int32 { return ptr.Deref(n, 1) }

// LastWrite returns when an object was last written, with or without its status. It is zero if the object has no managedFields.
func LastWrite(o metav1.Object, withStatus bool) (last time.Time) {
	for _, f := range o.GetManagedFields() {
		if f.Time != nil && (withStatus || f.Subresource != "status") && f.Time.After(last) {
			last = f.Time.Time
		}
	}
	return last
}

// RestartManager is the field manager of kubectl rollout restart, which changes nothing in a workload's pods.
const RestartManager = "kubectl-rollout"

// PodSecurityLabel sets the Pod Security level that a namespace enforces.
const PodSecurityLabel = "pod-security.kubernetes.io/enforce"

// DefaultClassAnnotation is "true" on the default StorageClass.
const DefaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"

// ControlPlaneExemption is the name of the match condition with which ktriage fix exempts the control plane from a webhook.
const ControlPlaneExemption = "exempt-control-plane"

// JobControllerExemption is the name of the match condition that lets the Job controller's updates of pods bypass a webhook.
const JobControllerExemption = "exempt-job-controller"

// JobController is the user name of the Job controller, if kube-controller-manager uses ServiceAccount credentials.
const JobController = "system:serviceaccount:kube-system:job-controller"
