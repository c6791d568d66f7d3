package trace

import (
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/origin"
)

type kind struct{ apiVersion, name string }

const admission = "admissionregistration.k8s.io/v1"

var (
	podKind            = kind{"v1", "Pod"}
	nodeKind           = kind{"v1", "Node"}
	namespaceKind      = kind{"v1", "Namespace"}
	replicaSet         = kind{"apps/v1", "ReplicaSet"}
	limitRange         = kind{"v1", "LimitRange"}
	resourceQuota      = kind{"v1", "ResourceQuota"}
	volumeClaim        = kind{"v1", "PersistentVolumeClaim"}
	disruptionBudget   = kind{"policy/v1", "PodDisruptionBudget"}
	storageClass       = kind{"storage.k8s.io/v1", "StorageClass"}
	runtimeClass       = kind{"node.k8s.io/v1", "RuntimeClass"}
	priorityClass      = kind{"scheduling.k8s.io/v1", "PriorityClass"}
	validatingWebhooks = kind{admission, "ValidatingWebhookConfiguration"}
	mutatingWebhooks   = kind{admission, "MutatingWebhookConfiguration"}
	validatingPolicy   = kind{admission, "ValidatingAdmissionPolicy"}
	validatingBinding  = kind{admission, "ValidatingAdmissionPolicyBinding"}
	mutatingPolicy     = kind{admission, "MutatingAdmissionPolicy"}
	mutatingBinding    = kind{admission, "MutatingAdmissionPolicyBinding"}
	flowSchema         = kind{"flowcontrol.apiserver.k8s.io/v1", "FlowSchema"}
	priorityLevel      = kind{"flowcontrol.apiserver.k8s.io/v1", "PriorityLevelConfiguration"}
	apiService         = kind{"apiregistration.k8s.io/v1", "APIService"}
	definition         = kind{"apiextensions.k8s.io/v1", "CustomResourceDefinition"}
	clusterRole        = kind{"rbac.authorization.k8s.io/v1", "ClusterRole"}
	clusterRoleBinding = kind{"rbac.authorization.k8s.io/v1", "ClusterRoleBinding"}
)

// editable are the kinds that a change for Pending pods edits, and that a tool may manage.
var editable = []kind{
	{"apps/v1", "Deployment"}, {"apps/v1", "StatefulSet"}, {"apps/v1", "DaemonSet"}, replicaSet, {"batch/v1", "Job"}, {"batch/v1", "CronJob"},
	volumeClaim, storageClass, resourceQuota, limitRange, namespaceKind, runtimeClass, mutatingWebhooks, mutatingPolicy,
}

// Facts returns, for RBAC, the lists that only a Tracer reads. Checks list the other kinds anyway.
func Facts() (out []collectors.Any) {
	for _, k := range []kind{
		limitRange, runtimeClass, validatingBinding, mutatingPolicy, mutatingBinding, clusterRole, clusterRoleBinding,
	} {
		out = append(out, fact(k, "", ""))
	}
	return out
}

func (k kind) origin(o objects.Object, field, effect string) origin.Origin {
	out := origin.Of(k.name, o, field)
	out.Effect = effect
	return out
}
