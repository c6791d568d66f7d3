package kube

import corev1 "k8s.io/api/core/v1"

// PodCondition returns a pod's condition of a type, or the zero value.
func PodCondition(pod *corev1.Pod, t corev1.PodConditionType) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == t {
			return c
		}
	}
	return corev1.PodCondition{}
}

// NodeReady returns a node's Ready condition, or the zero value.
func NodeReady(node *corev1.Node) corev1.NodeCondition {
	for _, c := range node.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c
		}
	}
	return corev1.NodeCondition{}
}

// IsNodeReady reports whether a node's Ready condition is true.
func IsNodeReady(node *corev1.Node) bool { return NodeReady(node).Status == corev1.ConditionTrue }
