package logs

import (
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/kube"
)

// heartbeats has the Ready nodes. The times are by each kubelet's clock, like those of its log.
var heartbeats = &collectors.Fact[map[string]time.Time]{
	ID: "logs.heartbeats", Doc: "when the kubelet of each Ready node last wrote its lease or its status", Partial: true,
	Needs: nodes.Leases.Needs, Targets: nodes.Leases.Targets, Ask: nodes.Leases.Ask,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[map[string]time.Time] {
		ready, renewed := map[string]time.Time{}, map[string]time.Time{}
		return collectors.Folder[map[string]time.Time]{
			Add: func(_ int, o objects.Object) {
				switch o := o.(type) {
				case *coordinationv1.Lease:
					if o.Spec.RenewTime != nil {
						renewed[strings.Clone(o.Name)] = o.Spec.RenewTime.Time
					}
				case *corev1.Node:
					if c := kube.NodeReady(o); c.Status == corev1.ConditionTrue {
						ready[strings.Clone(o.Name)] = c.LastHeartbeatTime.Time
					}
				}
			},
			Done: func([]collectors.Answered) (map[string]time.Time, error) {
				for name, at := range ready {
					if renewed[name].After(at) {
						ready[name] = renewed[name]
					}
				}
				return ready, nil
			},
		}
	},
}

// A placedPod is one that a kubelet is to run.
type placedPod struct {
	namespace, name, node string
	// ready is since when it has been Ready. It is zero if it is not, or may be between two crashes.
	ready  time.Time
	static bool
}

// placedPods shares its lists with functions.Pods, so in a large cluster it has the pods of a few nodes.
var placedPods = &collectors.Fact[[]placedPod]{
	ID: "logs.placed-pods", Doc: "the pods that are bound to a node and have not finished, and since when each is Ready",
	Needs: functions.Pods.Needs, Targets: functions.Pods.Targets, Ask: functions.Pods.Ask,
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]placedPod] {
		var out []placedPod
		now, _ := cluster.Now(s) // without it, every restart counts as recent
		crashed := func(c corev1.ContainerStatus) bool {
			last := c.LastTerminationState.Terminated
			return last != nil && now.Sub(last.FinishedAt.Time) < quietBefore
		}
		return collectors.Folder[[]placedPod]{
			Add: func(_ int, o objects.Object) {
				p := o.(*corev1.Pod)
				if p.Spec.NodeName == "" || p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed {
					return
				}
				x := placedPod{namespace: strings.Clone(p.Namespace), name: strings.Clone(p.Name), node: strings.Clone(p.Spec.NodeName)}
				_, x.static = p.Annotations[corev1.MirrorPodAnnotationKey]
				for _, c := range p.Status.Conditions {
					if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue && !slices.ContainsFunc(p.Status.ContainerStatuses, crashed) {
						x.ready = c.LastTransitionTime.Time
					}
				}
				out = append(out, x)
			},
			Done: func([]collectors.Answered) ([]placedPod, error) { return out, nil },
		}
	},
}
