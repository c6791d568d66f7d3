package rollout

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// IsEditStalled reports whether the revision that the last edit of a Deployment or DaemonSet made has not become ready.
// After a restart, the status is that of the restart's revision, and says nothing about the edit.
func IsEditStalled(o objects.Object) bool {
	if kube.LastWrite(o, false).After(lastEdit(o)) {
		return false
	}
	switch o := o.(type) {
	case *appsv1.Deployment:
		return IsUnfinished(o) || exceededDeadline(o)
	case *appsv1.DaemonSet:
		s := o.Status
		selectsNoNode := s.ObservedGeneration >= o.Generation && s.DesiredNumberScheduled == 0
		noNewPodIsReady := s.UpdatedNumberScheduled > 0 && s.NumberReady+s.UpdatedNumberScheduled <= s.DesiredNumberScheduled
		return selectsNoNode || (noNewPodIsReady && !FailsAfterRollout(o))
	}
	return false
}

// FailsAfterRollout reports whether a DaemonSet has no ready pod, although its rolling update has reached every node.
// That update stops at the first pods that fail, so the revision has worked, unless the old pods were deleted or failed as well.
// Source: kubernetes, pkg/controller/daemon/update.go, rollingUpdate.
func FailsAfterRollout(o objects.Object) bool {
	d, ok := o.(*appsv1.DaemonSet)
	if !ok || d.Spec.UpdateStrategy.RollingUpdate == nil {
		return false
	}
	update, nodes := d.Spec.UpdateStrategy.RollingUpdate, int(d.Status.DesiredNumberScheduled)
	unavailable, _ := intstr.GetScaledValueFromIntOrPercent(update.MaxUnavailable, nodes, true) // 0 if it is not set
	surge, _ := intstr.GetScaledValueFromIntOrPercent(update.MaxSurge, nodes, true)
	isGradual := max(1, unavailable, surge) < nodes
	return isGradual && int(d.Status.UpdatedNumberScheduled) >= nodes && d.Status.NumberReady == 0
}

// IsRolledOut reports whether a Deployment's latest revision became ready. The controller keeps that condition if the pods
// fail later. Source: kubernetes, pkg/controller/deployment/progress.go, syncRolloutStatus.
func IsRolledOut(o objects.Object) bool {
	d, ok := o.(*appsv1.Deployment)
	isComplete := func(c appsv1.DeploymentCondition) bool { return c.Reason == "NewReplicaSetAvailable" }
	return ok && d.Status.ObservedGeneration >= d.Generation && slices.ContainsFunc(d.Status.Conditions, isComplete)
}

// IsConfiguredAfterEdit reports whether a ConfigMap that a workload mounts was written after the workload's last edit.
// get returns nil for an object that does not exist.
func IsConfiguredAfterEdit(o objects.Object, get func(objects.Ref) objects.Object) bool {
	var volumes []corev1.Volume
	switch o := o.(type) {
	case *appsv1.Deployment:
		volumes = o.Spec.Template.Spec.Volumes
	case *appsv1.DaemonSet:
		volumes = o.Spec.Template.Spec.Volumes
	}
	return slices.ContainsFunc(volumes, func(v corev1.Volume) bool {
		if v.ConfigMap == nil {
			return false
		}
		configMap := get(objects.Ref{Kind: "ConfigMap", Namespace: o.GetNamespace(), Name: v.ConfigMap.Name})
		return configMap != nil && kube.LastWrite(configMap, false).After(lastEdit(o).Add(sameChangeWithin))
	})
}

// sameChangeWithin is how far apart an installer writes the objects of one change (heuristic).
const sameChangeWithin = 2 * time.Second

// lastEdit returns the time of the last write to a workload's spec that was not a restart.
func lastEdit(o objects.Object) (last time.Time) {
	for _, e := range o.GetManagedFields() {
		if e.Time != nil && e.Subresource != "status" && e.Manager != kube.RestartManager && e.Time.After(last) {
			last = e.Time.Time
		}
	}
	return last
}
