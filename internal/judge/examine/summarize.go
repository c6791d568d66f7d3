package examine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// summarize returns what an operator looks for in an object. It reads only fields that captures keep.
func summarize(object objects.Object) (details []string) {
	add := func(format string, a ...any) { details = append(details, fmt.Sprintf(format, a...)) }
	switch o := object.(type) {
	case *corev1.Pod:
		//lint:ignore SA1019 clusters still have it
		add("%s", cmp.Or(o.Status.Phase, corev1.PodUnknown))
		for _, c := range o.Status.Conditions {
			if c.Type == corev1.PodReady {
				add("Ready=%s", c.Status)
			}
		}
		for _, c := range slices.Concat(o.Status.InitContainerStatuses, o.Status.ContainerStatuses) {
			if c.State.Waiting != nil {
				add("container %s in %s", c.Name, c.State.Waiting.Reason)
			}
		}
	case *corev1.Node:
		for _, c := range o.Status.Conditions {
			if c.Type == corev1.NodeReady || c.Status == corev1.ConditionTrue {
				add("%s=%s", c.Type, c.Status)
			}
		}
	case *corev1.Namespace:
		const enforce = kube.PodSecurityLabel
		if level := o.Labels[enforce]; level != "" {
			add("%s=%s", enforce, level)
		} else {
			add("no label %s", enforce)
		}
	case *corev1.PersistentVolumeClaim:
		add("%s", o.Status.Phase)
		if class := o.Spec.StorageClassName; class != nil && *class != "" {
			add("StorageClass %s", *class)
		}
	case *corev1.ResourceQuota:
		for _, name := range slices.Sorted(maps.Keys(o.Status.Hard)) {
			used, hard := o.Status.Used[name], o.Status.Hard[name]
			add("%s %s of %s", name, &used, &hard)
		}
	case *appsv1.Deployment:
		add("%d of %d ready", o.Status.ReadyReplicas, *cmp.Or(o.Spec.Replicas, new(int32(1))))
	case *appsv1.StatefulSet:
		add("%d of %d ready", o.Status.ReadyReplicas, *cmp.Or(o.Spec.Replicas, new(int32(1))))
	case *appsv1.DaemonSet:
		add("%d of %d ready", o.Status.NumberReady, o.Status.DesiredNumberScheduled)
	case *policyv1.PodDisruptionBudget:
		add("%d pods healthy of %d required", o.Status.CurrentHealthy, o.Status.DesiredHealthy)
		add("%d disruptions allowed", o.Status.DisruptionsAllowed)
	case *storagev1.StorageClass:
		add("provisioner %s", o.Provisioner)
		if o.Annotations[kube.DefaultClassAnnotation] == "true" {
			add("the default")
		}
	case *schedulingv1.PriorityClass:
		add("value %d", o.Value)
	}
	if object.GetDeletionTimestamp() != nil {
		add("terminating")
		if held := object.GetFinalizers(); len(held) > 0 {
			add("held by %s", strings.Join(held, " and "))
		}
	}
	return details
}
