package controllers

import (
	"cmp"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// goneBy is how long past its grace period a deleted object may still be there (heuristic).
const goneBy = 5 * time.Minute

// finalizedBy is how long the controller of a finalizer may take for a pod that has stopped (heuristic).
const finalizedBy = time.Minute

// longQueue is how many pods may keep a controller busy for longer than RoutineHold, at its default rate of 20 requests a second
// beside its other work (heuristic).
const longQueue = 100

// Deleted are the pods that were deleted and stay.
var Deleted = unlessLarge(newLoopOf("deleted", "pods still Terminating after their grace period", "Pod", "",
	[]collectors.Any{cluster.NodeSummary},
	func(s *collectors.Snapshot) looker {
		nodes, gap := cluster.NodeSummary.One(s)
		allReady := gap == nil && nodes.Ready == nodes.Count
		return deleted(func(l *Loop, o *corev1.Pod, now time.Time) {
			// The time of a pod's deletion is when its grace period ends.
			late := now.Sub(o.DeletionTimestamp.Time)
			switch {
			case len(o.Finalizers) > 0 && late > finalizedBy && hasStopped(o) && blocksReplacement(o):
				h := l.hold(o, blockedByFinalizer(o)+", so its replacement is not created", late)
				h.Bad, h.Finalizer, h.Missing = true, strings.Clone(o.Finalizers[0]), h.Count
			case late >= chrono.Noticeable && hasStopped(o) && slices.Equal(o.Finalizers, []string{batchv1.JobTrackingFinalizer}):
				h := l.hold(o, blockedByFinalizer(o)+", which the Job controller has not removed", late)
				h.Bad, h.Finalizer = h.Count < longQueue, batchv1.JobTrackingFinalizer
			case len(o.Finalizers) > 0 && !mayStillRun(o, allReady):
				l.holdDeleted(o, now)
			case o.Spec.NodeName == "":
				l.holdAfter(goneBy, o, "Terminating without a node", late)
			default:
				h := l.holdAfter(goneBy, o, "Terminating, waiting for the kubelet of "+o.Spec.NodeName, late)
				h.Bad, h.Mark = true, "node="+o.Spec.NodeName
			}
		})
	}, collectors.FirstListOf(allPods)))

func blockedByFinalizer(o objects.Object) string {
	finalizers := o.GetFinalizers()
	return "Terminating, blocked by finalizer " + strings.Join(finalizers[:min(len(finalizers), 2)], ", ")
}

// mayStillRun reports whether a deleted pod's kubelet may not have stopped it. A grace period of 0 is set by the kubelet when it
// is done, but also by a forced deletion, which an unreachable node does not see.
func mayStillRun(o *corev1.Pod, allNodesReady bool) bool {
	released := allNodesReady && o.DeletionGracePeriodSeconds != nil && *o.DeletionGracePeriodSeconds == 0
	return o.Spec.NodeName != "" && !hasStopped(o) && !released
}

func hasStopped(o *corev1.Pod) bool {
	return o.Status.Phase == corev1.PodSucceeded || o.Status.Phase == corev1.PodFailed
}

// blocksReplacement reports whether the pod's owner waits for it to be gone: a StatefulSet needs its name, and a DaemonSet its node.
func blocksReplacement(o *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(o)
	return owner != nil && (owner.Kind == "StatefulSet" || owner.Kind == "DaemonSet")
}

// A TerminatingPod is a deleted pod that still holds its node's resources.
type TerminatingPod struct {
	ID        string // "namespace/name"
	Finalizer string // the first, if any
}

// TerminatingOn has one such pod for each node that has any. It shares its list with Deleted.
var TerminatingOn = &collectors.Fact[map[string]TerminatingPod]{
	ID: "controllers.terminating-on", Doc: "a Terminating pod of each node",
	Needs: Deleted.Needs, Targets: Deleted.Targets, Ask: Deleted.Ask,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[map[string]TerminatingPod] {
		out := map[string]TerminatingPod{}
		return collectors.Folder[map[string]TerminatingPod]{
			Add: func(_ int, o objects.Object) {
				if p := o.(*corev1.Pod); p.DeletionTimestamp != nil && out[p.Spec.NodeName].Finalizer == "" {
					out[strings.Clone(p.Spec.NodeName)] = TerminatingPod{
						p.Namespace + "/" + p.Name, strings.Clone(cmp.Or(p.Finalizers...)),
					}
				}
			},
			Done: func([]collectors.Answered) (map[string]TerminatingPod, error) { return out, nil },
		}
	},
}

// deleted is each for those that are being deleted.
type deleted func(l *Loop, o *corev1.Pod, now time.Time)

func (f deleted) look(l *Loop, _ int, o objects.Object, now time.Time) {
	l.Objects++
	if o.GetDeletionTimestamp() != nil {
		f(l, o.(*corev1.Pod), now)
	}
}
