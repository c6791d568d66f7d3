package objects

import (
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	nodev1 "k8s.io/api/node/v1"
	policyv1 "k8s.io/api/policy/v1"
	resourcev1 "k8s.io/api/resource/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// An Object is a Kubernetes object of one of the kinds of this package:
// *corev1.Pod and the like.
type Object = metav1.Object

// A Kind is a type of object that ktriage reads.
type Kind struct {
	APIVersion string // "v1", "apps/v1"
	Name       string // "Pod"
	Resource   string // "pods"
	New        func() Object
	// protobuf kinds need not be read as JSON.
	protobuf bool
	// bare kinds are asked for without anything but their metadata.
	bare bool
}

// Path is the path of the kind's list over all namespaces.
func (k Kind) Path() string {
	if !strings.Contains(k.APIVersion, "/") {
		return "/api/" + k.APIVersion + "/" + k.Resource
	}
	return "/apis/" + k.APIVersion + "/" + k.Resource
}

// kinds lists every kind that can be read. A Secret is not among them.
var kinds = []Kind{
	kind[corev1.Pod]("v1", "Pod", "pods"),
	kind[corev1.Node]("v1", "Node", "nodes"),
	kind[corev1.Namespace]("v1", "Namespace", "namespaces"),
	kind[corev1.Service]("v1", "Service", "services"),
	kind[corev1.Event]("v1", "Event", "events"),
	kind[corev1.ResourceQuota]("v1", "ResourceQuota", "resourcequotas"),
	kind[corev1.PersistentVolumeClaim]("v1", "PersistentVolumeClaim", "persistentvolumeclaims"),
	kind[corev1.PersistentVolume]("v1", "PersistentVolume", "persistentvolumes"),
	kind[corev1.ReplicationController]("v1", "ReplicationController", "replicationcontrollers"),
	kind[appsv1.Deployment]("apps/v1", "Deployment", "deployments"),
	kind[appsv1.ReplicaSet]("apps/v1", "ReplicaSet", "replicasets"),
	kind[appsv1.StatefulSet]("apps/v1", "StatefulSet", "statefulsets"),
	kind[appsv1.DaemonSet]("apps/v1", "DaemonSet", "daemonsets"),
	kind[batchv1.Job]("batch/v1", "Job", "jobs"),
	kind[batchv1.CronJob]("batch/v1", "CronJob", "cronjobs"),
	kind[autoscalingv2.HorizontalPodAutoscaler]("autoscaling/v2", "HorizontalPodAutoscaler", "horizontalpodautoscalers"),
	kind[policyv1.PodDisruptionBudget]("policy/v1", "PodDisruptionBudget", "poddisruptionbudgets"),
	kind[coordinationv1.Lease]("coordination.k8s.io/v1", "Lease", "leases"),
	kind[discoveryv1.EndpointSlice]("discovery.k8s.io/v1", "EndpointSlice", "endpointslices"),
	kind[admissionv1.ValidatingWebhookConfiguration]("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "validatingwebhookconfigurations"),
	kind[admissionv1.MutatingWebhookConfiguration]("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "mutatingwebhookconfigurations"),
	kind[flowcontrolv1.FlowSchema]("flowcontrol.apiserver.k8s.io/v1", "FlowSchema", "flowschemas"),
	kind[flowcontrolv1.PriorityLevelConfiguration]("flowcontrol.apiserver.k8s.io/v1", "PriorityLevelConfiguration", "prioritylevelconfigurations"),
	kind[certificatesv1.CertificateSigningRequest]("certificates.k8s.io/v1", "CertificateSigningRequest", "certificatesigningrequests"),
	kind[storagev1.StorageClass]("storage.k8s.io/v1", "StorageClass", "storageclasses"),
	kind[storagev1.CSINode]("storage.k8s.io/v1", "CSINode", "csinodes"),
	kind[storagev1.VolumeAttachment]("storage.k8s.io/v1", "VolumeAttachment", "volumeattachments"),
	kind[storagev1.CSIDriver]("storage.k8s.io/v1", "CSIDriver", "csidrivers"),
	kind[storagev1.CSIStorageCapacity]("storage.k8s.io/v1", "CSIStorageCapacity", "csistoragecapacities"),
	kind[schedulingv1.PriorityClass]("scheduling.k8s.io/v1", "PriorityClass", "priorityclasses"),
	kind[resourcev1.ResourceClaim]("resource.k8s.io/v1", "ResourceClaim", "resourceclaims"),
	kind[resourcev1.ResourceSlice]("resource.k8s.io/v1", "ResourceSlice", "resourceslices"),
	kind[resourcev1.DeviceClass]("resource.k8s.io/v1", "DeviceClass", "deviceclasses"),
	kind[resourcev1.DeviceTaintRule]("resource.k8s.io/v1", "DeviceTaintRule", "devicetaintrules"),
	kind[corev1.LimitRange]("v1", "LimitRange", "limitranges"),
	kind[nodev1.RuntimeClass]("node.k8s.io/v1", "RuntimeClass", "runtimeclasses"),
	kind[admissionv1.ValidatingAdmissionPolicyBinding]("admissionregistration.k8s.io/v1",
		"ValidatingAdmissionPolicyBinding", "validatingadmissionpolicybindings"),
	kind[admissionv1.MutatingAdmissionPolicy]("admissionregistration.k8s.io/v1",
		"MutatingAdmissionPolicy", "mutatingadmissionpolicies"),
	kind[admissionv1.MutatingAdmissionPolicyBinding]("admissionregistration.k8s.io/v1",
		"MutatingAdmissionPolicyBinding", "mutatingadmissionpolicybindings"),
	jsonKind[RBAC]("rbac.authorization.k8s.io/v1", "ClusterRole", "clusterroles"),
	jsonKind[RBAC]("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "clusterrolebindings"),
	jsonKind[RBAC]("rbac.authorization.k8s.io/v1", "Role", "roles"),
	jsonKind[RBAC]("rbac.authorization.k8s.io/v1", "RoleBinding", "rolebindings"),
	jsonKind[ClusterOperator]("config.openshift.io/v1", "ClusterOperator", "clusteroperators"),
	jsonKind[ETCDSnapshotFile]("k3s.cattle.io/v1", "ETCDSnapshotFile", "etcdsnapshotfiles"),
	bareKind("v1", "ConfigMap", "configmaps"),
	bareKind("v1", "ServiceAccount", "serviceaccounts"),
	jsonKind[CustomResourceDefinition]("apiextensions.k8s.io/v1", "CustomResourceDefinition", "customresourcedefinitions"),
	jsonKind[ValidatingAdmissionPolicy]("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", "validatingadmissionpolicies"),
	jsonKind[APIService]("apiregistration.k8s.io/v1", "APIService", "apiservices"),
}

// kind is one that the API server can send as protobuf.
func kind[I any, PI interface {
	*I
	Object
	protobufObject
}](apiVersion, name, resource string) Kind {
	return Kind{APIVersion: apiVersion, Name: name, Resource: resource, New: func() Object { return PI(new(I)) }, protobuf: true}
}

// Of returns the kind of an API version and a kind's name, as "v1" and "Pod".
func Of(apiVersion, name string) (Kind, bool) {
	for _, k := range kinds {
		if k.APIVersion == apiVersion && k.Name == name {
			return k, true
		}
	}
	return Kind{}, false
}

// ForResource returns the kind that kubectl knows by a name, such as "deployment" or "flowschemas.flowcontrol.apiserver.k8s.io".
func ForResource(name string) (Kind, bool) {
	name, group, hasGroup := strings.Cut(name, ".")
	for _, k := range kinds {
		if (name == k.Resource || strings.EqualFold(name, k.Name)) && (!hasGroup || group == k.Group()) {
			return k, true
		}
	}
	return Kind{}, false
}

// Group returns the kind's API group, which is empty for the core group.
func (k Kind) Group() string {
	if group, _, found := strings.Cut(k.APIVersion, "/"); found {
		return group
	}
	return ""
}

// ForPath returns the kind that a list's API path, with or without namespace
// and query, is of: /api/v1/namespaces/kube-system/pods is of Pod.
func ForPath(path string) (Kind, bool) {
	path, _, _ = strings.Cut(path, "?")
	parts := strings.Split(strings.Trim(path, "/"), "/")
	var apiVersion string
	switch {
	case len(parts) >= 3 && parts[0] == "api":
		apiVersion, parts = parts[1], parts[2:]
	case len(parts) >= 4 && parts[0] == "apis":
		apiVersion, parts = parts[1]+"/"+parts[2], parts[3:]
	default:
		return Kind{}, false
	}
	if len(parts) == 3 && parts[0] == "namespaces" {
		parts = parts[2:]
	}
	if len(parts) != 1 {
		return Kind{}, false
	}
	for _, k := range kinds {
		if k.APIVersion == apiVersion && k.Resource == parts[0] {
			return k, true
		}
	}
	return Kind{}, false
}
