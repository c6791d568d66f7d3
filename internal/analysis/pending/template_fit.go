package pending

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
)

// FitsWith reports whether the example would fit on a node if it were created from a template. injected is the part of its
// nodeSelector that admission would add again.
func (g Group) FitsWith(template *corev1.PodSpec, injected map[string]string) bool {
	if g.grouper == nil || g.grouper.model == nil || g.grouper.pods[g.pod.ID()] == nil {
		return false
	}
	pod := g.grouper.pods[g.pod.ID()].DeepCopy()
	if !ptr.Equal(pod.Spec.RuntimeClassName, template.RuntimeClassName) { // the new class may have its own selector
		return false
	}
	pod.Spec.NodeSelector = labels.Merge(template.NodeSelector, injected)
	pod.Spec.Affinity, pod.Spec.Tolerations, pod.Spec.Resources = template.Affinity, template.Tolerations, template.Resources
	pod.Spec.TopologySpreadConstraints = template.TopologySpreadConstraints
	for _, v := range template.Volumes {
		if !slices.ContainsFunc(pod.Spec.Volumes, func(own corev1.Volume) bool { return own.Name == v.Name }) {
			pod.Spec.Volumes = append(pod.Spec.Volumes, v)
		}
	}
	pod.Spec.InitContainers = withRequestsOf(template.InitContainers, pod.Spec.InitContainers)
	pod.Spec.Containers = withRequestsOf(template.Containers, pod.Spec.Containers)
	verdict := g.grouper.model.Judge(pod)
	return len(verdict.Fits) > 0 && len(verdict.Blocked) == 0
}

// withRequestsOf returns a template's containers as admission would complete them, and the pod's other ones, which may be injected.
func withRequestsOf(template, pod []corev1.Container) []corev1.Container {
	all := slices.DeleteFunc(pod, func(c corev1.Container) bool {
		return slices.ContainsFunc(template, func(written corev1.Container) bool { return written.Name == c.Name })
	})
	for _, c := range template {
		requests := corev1.ResourceList{}
		maps.Copy(requests, c.Resources.Limits) // a request defaults to the limit
		maps.Copy(requests, c.Resources.Requests)
		c.Resources.Requests = requests
		all = append(all, c)
	}
	return all
}
