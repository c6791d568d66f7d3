// Package nodekind tells ordinary nodes from those on which a provider does the work of some add-ons.
package nodekind

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// A Kind says who runs a node's system services.
type Kind int

// The kinds.
const (
	Ordinary       Kind = iota
	Fargate             // is made for one pod, and runs no DaemonSet
	VirtualKubelet      // stands for a container service, such as Azure Container Instances
	EKSAutoMode         // runs the Service proxy and CoreDNS as systemd services
)

// Of classifies a node by its labels and taints.
func Of(n *corev1.Node) Kind {
	isProviderTaint := func(t corev1.Taint) bool { return t.Key == "virtual-kubelet.io/provider" }
	switch computeType := n.Labels["eks.amazonaws.com/compute-type"]; {
	case computeType == "fargate":
		return Fargate
	case computeType == "auto":
		return EKSAutoMode
	case n.Labels["type"] == "virtual-kubelet", slices.ContainsFunc(n.Spec.Taints, isProviderTaint):
		return VirtualKubelet
	}
	return Ordinary
}

// IsVirtual reports whether the provider allocates a machine for each pod.
func (k Kind) IsVirtual() bool { return k == Fargate || k == VirtualKubelet }

// NeedsProxyPod reports whether Services on the node depend on a pod of kube-proxy or of a replacement.
func (k Kind) NeedsProxyPod() bool { return k == Ordinary }

// NeedsDNSPods reports whether the node's pods send their queries to the pods of the DNS add-on.
func (k Kind) NeedsDNSPods() bool { return k != EKSAutoMode }
