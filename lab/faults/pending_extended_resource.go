package faults

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

var pendingExtendedResource = pendingBecause("pending-extended-resource",
	"A Deployment's pods request a GPU, and no node advertises one because the device plugin is not running.", 2,
	func(spec *corev1.PodSpec) {
		one := corev1.ResourceList{"example.com/gpu": resource.MustParse("1")}
		spec.Containers[0].Resources.Limits = one // requests are the same if not set
		spec.Containers[0].Resources.Requests["example.com/gpu"] = one["example.com/gpu"]
	})
