package objects

import (
	"bytes"
	"encoding/json"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	nodev1 "k8s.io/api/node/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// stripOwnership reduces the field sets in managedFields to the settings that can
// cause a problem. The full sets are often half of an object's size, and they
// name environment variables and annotations.
func stripOwnership(o Object) {
	entries := o.GetManagedFields()
	keep := func(paths ...[]string) {
		for i, e := range entries {
			entries[i].FieldsV1 = nil
			if len(paths) == 0 || e.FieldsV1 == nil || e.Subresource != "" {
				continue
			}
			if set := prune(e.FieldsV1.GetRawBytes(), paths); set != nil {
				entries[i].FieldsV1 = metav1.NewFieldsV1(string(set))
			}
		}
	}
	type path = []string
	switch o := o.(type) {
	case *admissionv1.ValidatingWebhookConfiguration, *admissionv1.MutatingWebhookConfiguration:
		keep(path{"f:webhooks"})
	case *ValidatingAdmissionPolicy, *admissionv1.ValidatingAdmissionPolicyBinding,
		*admissionv1.MutatingAdmissionPolicy, *admissionv1.MutatingAdmissionPolicyBinding,
		*flowcontrolv1.FlowSchema, *flowcontrolv1.PriorityLevelConfiguration, *APIService,
		*CustomResourceDefinition, *corev1.ResourceQuota, *corev1.LimitRange, *policyv1.PodDisruptionBudget:
		keep(path{"f:spec"})
	case *corev1.Node:
		keep(path{"f:spec", "f:taints"}, path{"f:spec", "f:unschedulable"})
	case *corev1.Namespace:
		keep(path{"f:metadata", "f:labels", "f:pod-security.kubernetes.io/enforce"},
			path{"f:metadata", "f:annotations", "f:scheduler.alpha.kubernetes.io/node-selector"})
	case *corev1.PersistentVolumeClaim:
		if o.Status.Phase == corev1.ClaimPending {
			keep(path{"f:spec", "f:storageClassName"}, path{"f:spec", "f:accessModes"})
		} else {
			keep()
		}
	case *storagev1.StorageClass:
		keep(path{"f:metadata", "f:annotations", "f:storageclass.kubernetes.io/is-default-class"})
	case *schedulingv1.PriorityClass:
		keep(path{"f:globalDefault"})
	case *nodev1.RuntimeClass:
		keep(path{"f:overhead"}, path{"f:scheduling"})
	case *RBAC:
		keep(path{"f:rules"}, path{"f:subjects"})
	default:
		keep()
	}
}

// prune returns the part of a field set at the given paths, or nil if there is none.
func prune(set []byte, paths [][]string) []byte {
	mentioned := func(p []string) bool { return bytes.Contains(set, []byte(p[len(p)-1])) }
	var fields map[string]json.RawMessage
	if !slices.ContainsFunc(paths, mentioned) || json.Unmarshal(set, &fields) != nil {
		return nil
	}
	kept := map[string]json.RawMessage{}
	for name, value := range fields {
		var below [][]string
		for _, p := range paths {
			if p[0] == name && len(p) == 1 {
				kept[name] = value
			} else if p[0] == name {
				below = append(below, p[1:])
			}
		}
		if rest := prune(value, below); rest != nil {
			kept[name] = rest
		}
	}
	if len(kept) == 0 {
		return nil
	}
	out, _ := json.Marshal(kept) // it was just decoded
	return out
}
