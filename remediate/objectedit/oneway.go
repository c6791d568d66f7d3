package objectedit

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// lossFrom says what a change does that changing the field back does not repair, or returns "". An edit with a loss is
// refused. An undo with one names it, and is never automatic.
func lossFrom(now, next document) string {
	if now == nil || next == nil {
		return ""
	}
	switch kindOf(now) {
	case "Service":
		var before, after corev1.Service
		switch {
		case convert(now, &before) != nil || convert(next, &after) != nil: // the API server rejects it
		case before.Spec.Type == after.Spec.Type:
		case before.Spec.Type == corev1.ServiceTypeLoadBalancer:
			return "deletes the load balancer and releases its external address"
		case after.Spec.Type == corev1.ServiceTypeExternalName && before.Spec.ClusterIP != corev1.ClusterIPNone:
			return "releases the Service's cluster IP"
		}
	case "Node":
		var before, after corev1.Node
		if convert(now, &before) != nil || convert(next, &after) != nil {
			return ""
		}
		for _, taint := range after.Spec.Taints {
			deletesPods := taint.Effect == corev1.TaintEffectNoExecute || taint.Key == corev1.TaintNodeOutOfService
			existed := slices.ContainsFunc(before.Spec.Taints, func(t corev1.Taint) bool { return t.ToString() == taint.ToString() })
			if deletesPods && !existed {
				return "deletes the node's pods that do not tolerate the taint " + taint.ToString() + ", including those that no controller recreates"
			}
		}
	case "Pod":
		var before, after corev1.Pod
		if convert(now, &before) != nil || convert(next, &after) != nil || before.Spec.NodeName == "" {
			return ""
		}
		if after.Spec.ActiveDeadlineSeconds != nil && !equal(before.Spec.ActiveDeadlineSeconds, after.Spec.ActiveDeadlineSeconds) {
			return "makes the kubelet end the pod at its deadline and delete its emptyDir volumes"
		}
	case "ConfigMap", "Secret":
		if now["immutable"] != true && next["immutable"] == true {
			return "makes the object immutable until it is deleted"
		}
	}
	return ""
}

// finalFields has the fields that can only be set once, or changed in one direction. Such an edit loses nothing and may be
// the repair, so it is allowed. Source: k8s.io/kubernetes, pkg/apis/core/validation.
var finalFields = map[string][]string{
	"Node":                  below("spec", "podCIDR podCIDRs providerID"),
	"PersistentVolumeClaim": below("spec", "storageClassName volumeName resources.requests.storage"),
	"Pod":                   below("spec", "tolerations schedulingGates activeDeadlineSeconds"),
}

// finalField returns a field of the edit that cannot be changed back, or "".
func (x *object) finalField() string {
	for _, field := range x.uncertainFields() {
		if slices.Contains(finalFields[kindOf(x.Before)], field) {
			return field
		}
	}
	return ""
}
