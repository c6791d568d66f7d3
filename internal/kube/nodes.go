package kube

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// A NodeKind says who runs a node's system services.
type NodeKind int

// The kinds.
const (
	OrdinaryNode   NodeKind = iota
	Fargate                 // is made for one pod, and runs no DaemonSet
	VirtualKubelet          // stands for a container service, such as Azure Container Instances
	EKSAutoMode             // runs the Service proxy and CoreDNS as systemd services
)

// NodeKindOf classifies a node by its labels and taints.
func NodeKindOf(n *corev1.Node) NodeKind {
	isProviderTaint := func(t corev1.Taint) bool { return t.Key == "virtual-kubelet.io/provider" }
	switch computeType := n.Labels["eks.amazonaws.com/compute-type"]; {
	case computeType == "fargate":
		return Fargate
	case computeType == "auto":
		return EKSAutoMode
	case n.Labels["type"] == "virtual-kubelet", slices.ContainsFunc(n.Spec.Taints, isProviderTaint):
		return VirtualKubelet
	}
	return OrdinaryNode
}

// IsVirtual reports whether the provider allocates a machine for each pod.
func (k NodeKind) IsVirtual() bool { return k == Fargate || k == VirtualKubelet }

// NeedsProxyPod reports whether Services on the node depend on a pod of kube-proxy or of a replacement.
func (k NodeKind) NeedsProxyPod() bool { return k == OrdinaryNode }

// NeedsDNSPods reports whether the node's pods send their queries to the pods of the DNS add-on.
func (k NodeKind) NeedsDNSPods() bool { return k != EKSAutoMode }

// MaxControlPlane is the most nodes that a control plane has. It is the largest cluster that etcd's documentation advises.
const MaxControlPlane = 7
