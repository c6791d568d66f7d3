package faults

import corev1 "k8s.io/api/core/v1"

var pendingHostPort = pendingBecause("pending-host-port",
	"A Deployment's nine pods each need host port 8080, and only five nodes are eligible.", 9,
	func(spec *corev1.PodSpec) {
		spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 8080, HostPort: 8080}}
	})
