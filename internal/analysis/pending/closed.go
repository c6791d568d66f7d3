package pending

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// IsClosedToAll reports whether a cordon or a taint keeps ordinary pods off every node that normally takes them.
// A taint that a running workload names in a toleration only reserves its nodes.
func IsClosedToAll(world placement.World) bool {
	nodes := workersAmong(world.SeenNodes)
	tolerated := toleratedKeys(world, func(pod *corev1.Pod) bool { return pod.Spec.NodeName != "" })
	_, arePodsUnread := world.Unread[fit.Pods]
	closes := func(t corev1.Taint) bool {
		isTemporary := kube.IsManagedTaint(t.Key) || kube.IsAutoscalerTaint(t.Key)
		mayReserve := arePodsUnread || world.SomePods || tolerated[t.Key] || kube.IsControlPlaneTaint(t.Key) || t.Key == fargate
		return t.Effect != corev1.TaintEffectPreferNoSchedule && !isTemporary && !mayReserve
	}
	isOpen := func(node *corev1.Node) bool {
		return !node.Spec.Unschedulable && !slices.ContainsFunc(node.Spec.Taints, closes)
	}
	return len(nodes) > 0 && !slices.ContainsFunc(nodes, isOpen)
}

// workersAmong returns a new slice of the nodes without the control-plane taint. If all have it, the workloads tolerate it.
func workersAmong(nodes []*corev1.Node) []*corev1.Node {
	workers := slices.DeleteFunc(slices.Clone(nodes), func(node *corev1.Node) bool {
		return slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return kube.IsControlPlaneTaint(t.Key) })
	})
	if len(workers) == 0 {
		return slices.Clone(nodes)
	}
	return workers
}

// toleratedKeys returns the taints that some pods name in their tolerations. Node agents tolerate every taint that
// they know of, so they do not count.
func toleratedKeys(world placement.World, counts func(*corev1.Pod) bool) map[string]bool {
	keys := map[string]bool{}
	add := func(pod *corev1.Pod) {
		if !isNodeAgent(pod) {
			for _, toleration := range pod.Spec.Tolerations {
				keys[toleration.Key] = true
			}
		}
	}
	for _, pod := range world.Pods {
		if counts(pod) {
			add(pod)
		}
	}
	for _, alike := range world.Alike {
		add(alike.Pod)
	}
	return keys
}

// findTolerated returns the taints that any workload names in a toleration. After a drain, the pods that do are Pending.
func (g *grouper) findTolerated() map[string]bool {
	return toleratedKeys(*g.in.World, func(*corev1.Pod) bool { return true })
}

func isNodeAgent(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	return owner != nil && (owner.Kind == "DaemonSet" || owner.Kind == "Node")
}

// isDedicated reports whether a taint reserves a node on purpose: a workload there tolerates it by name, or the pod
// selects the node and the taint is named like a pool.
func (g *grouper) isDedicated(pod *corev1.Pod, node string, taint fit.Taint) bool {
	belongs := func(r fit.Resident) bool { return r.Tolerates(taint.Key) && !isNodeAgent(r.Pod()) }
	if slices.ContainsFunc(g.model.Residents(node), belongs) {
		return true
	}
	_, isAlsoLabel := g.nodeEditor().node(node).Labels[taint.Key]
	return selectsNodes(pod) && (reserves(taint.Key) || isAlsoLabel)
}
