package defaults

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// CoreDNSPod returns the settings that kubeadm gives CoreDNS's pods. They are the same from 1.29 to 1.38
// (cmd/kubeadm/app/phases/addons). Containers and volumes are abridged.
func CoreDNSPod() corev1.PodSpec {
	return corev1.PodSpec{
		ServiceAccountName: "coredns", PriorityClassName: "system-cluster-critical", DNSPolicy: corev1.DNSDefault,
		NodeSelector: map[string]string{corev1.LabelOSStable: "linux"},
		Tolerations: []corev1.Toleration{
			{Key: "CriticalAddonsOnly", Operator: corev1.TolerationOpExists},
			{Key: "node-role.kubernetes.io/control-plane", Effect: corev1.TaintEffectNoSchedule},
		},
		Containers: []corev1.Container{{Name: "coredns", Resources: corev1.ResourceRequirements{
			Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("170Mi")},
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("70Mi")},
		}}},
		Volumes: []corev1.Volume{{Name: "config-volume"}},
	}
}

// KubeProxyPod is [CoreDNSPod] for kube-proxy.
func KubeProxyPod() corev1.PodSpec {
	return corev1.PodSpec{
		ServiceAccountName: "kube-proxy", PriorityClassName: "system-node-critical", DNSPolicy: corev1.DNSClusterFirst, HostNetwork: true,
		NodeSelector: map[string]string{corev1.LabelOSStable: "linux"},
		Tolerations:  []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		Containers:   []corev1.Container{{Name: "kube-proxy"}},
		Volumes:      []corev1.Volume{{Name: "kube-proxy"}, {Name: "xtables-lock"}, {Name: "lib-modules"}},
	}
}
