// Package rollout finds the workloads whose rollout is unfinished, and the pod that each of them waits for.
package rollout

import (
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// A Workload is a Deployment, StatefulSet or DaemonSet that lacks ready pods, or has outdated ones.
type Workload struct {
	Kind, Namespace, Name string
	Selector              string
	Ready, Want           int
	// Unfinished is set if its controller still has pods to create or to replace.
	Unfinished bool
	// Edited is the last write to its spec, and Written the last to its spec or status. Without managedFields, Edited is zero,
	// and only the conditions of a Deployment that lacks pods give Written.
	Edited, Written time.Time

	// The rest is set only for a StatefulSet.

	// Parallel is set if its podManagementPolicy lets pods start in any order.
	Parallel bool
	// Revision is the revision that the controller rolls out. It is empty for the strategy OnDelete.
	Revision string
	// Partition is the lowest ordinal that gets that revision.
	Partition int
	// KeepsOldRevision is set if a StatefulSet has no rollingUpdate field. It then recreates the lower ordinals from their old revision.
	// Source: kubernetes, pkg/controller/statefulset/stateful_set_utils.go, newVersionedStatefulSetPod.
	KeepsOldRevision bool
}

// ID is "namespace/name".
func (w Workload) ID() string { return w.Namespace + "/" + w.Name }

// String is "StatefulSet shop/db".
func (w Workload) String() string { return w.Kind + " " + w.ID() }

// IsUnfinished reports whether the controller of a workload still has pods to create or to replace. It is false for a
// Deployment that is paused or has exceeded its progress deadline.
func IsUnfinished(o objects.Object) bool {
	switch o := o.(type) {
	case *appsv1.Deployment:
		for _, c := range o.Status.Conditions {
			if c.Type == appsv1.DeploymentProgressing {
				return !o.Spec.Paused && c.Status == corev1.ConditionTrue && c.Reason != "NewReplicaSetAvailable"
			}
		}
	case *appsv1.StatefulSet:
		s, want := o.Status, int(kube.Desired(o.Spec.Replicas))
		hasOutdated := int(s.UpdatedReplicas) < want-partition(o)
		// The controller advances currentRevision when the last updated pod is ready.
		awaitsLast := partition(o) == 0 && s.CurrentRevision != "" && s.CurrentRevision != s.UpdateRevision && int(s.ReadyReplicas) < want
		return int(s.Replicas) < want || (revision(o) != "" && (hasOutdated || awaitsLast))
	case *appsv1.DaemonSet:
		s := o.Status
		return o.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType && s.UpdatedNumberScheduled < s.CurrentNumberScheduled
	}
	return false
}

// workloadOf returns false for a workload that is complete or deleted, or whose controller has not seen its last change.
func workloadOf(o objects.Object) (Workload, bool) {
	w := Workload{Namespace: strings.Clone(o.GetNamespace()), Name: strings.Clone(o.GetName()), Unfinished: IsUnfinished(o)}
	var selector *metav1.LabelSelector
	var observed int64
	switch o := o.(type) {
	case *appsv1.Deployment:
		w.Kind, w.Ready, w.Want = "Deployment", int(o.Status.ReadyReplicas), int(kube.Desired(o.Spec.Replicas))
		selector, observed = o.Spec.Selector, o.Status.ObservedGeneration
		for _, c := range o.Status.Conditions {
			if w.Ready < w.Want && c.LastUpdateTime.After(w.Written) { // with all pods ready, the condition may just be stale
				w.Written = c.LastUpdateTime.Time
			}
		}
	case *appsv1.StatefulSet:
		w.Kind, w.Ready, w.Want = "StatefulSet", int(o.Status.ReadyReplicas), int(kube.Desired(o.Spec.Replicas))
		w.Parallel, w.Revision, w.Partition = o.Spec.PodManagementPolicy == appsv1.ParallelPodManagement, strings.Clone(revision(o)), partition(o)
		w.KeepsOldRevision = o.Spec.UpdateStrategy.Type == appsv1.RollingUpdateStatefulSetStrategyType && o.Spec.UpdateStrategy.RollingUpdate == nil
		if o.Spec.Ordinals != nil {
			w.Partition += int(o.Spec.Ordinals.Start)
		}
		selector, observed = o.Spec.Selector, o.Status.ObservedGeneration
	case *appsv1.DaemonSet:
		w.Kind, w.Ready, w.Want = "DaemonSet", int(o.Status.NumberReady), int(o.Status.DesiredNumberScheduled)
		selector, observed = o.Spec.Selector, o.Status.ObservedGeneration
	}
	isComplete := w.Ready >= w.Want && !w.Unfinished && !exceededDeadline(o)
	if isComplete || o.GetDeletionTimestamp() != nil || observed < o.GetGeneration() {
		return w, false
	}
	if s, err := metav1.LabelSelectorAsSelector(selector); err == nil {
		w.Selector = s.String()
	}
	w.Edited, w.Written = kube.LastWrite(o, false), chrono.Later(w.Written, kube.LastWrite(o, true))
	return w, true
}

func exceededDeadline(o objects.Object) bool {
	if d, ok := o.(*appsv1.Deployment); ok {
		for _, c := range d.Status.Conditions {
			if c.Reason == "ProgressDeadlineExceeded" {
				return true
			}
		}
	}
	return false
}

func revision(o *appsv1.StatefulSet) string {
	if o.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
		return ""
	}
	return o.Status.UpdateRevision
}

func partition(o *appsv1.StatefulSet) int {
	if r := o.Spec.UpdateStrategy.RollingUpdate; r != nil && r.Partition != nil {
		return int(*r.Partition)
	}
	return 0
}
