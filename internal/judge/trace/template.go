package trace

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// template returns the spec that a pod was created from. It is nil if the pod has
// no built-in controller, or if the template may have changed since.
func (t *Tracer) template(p *corev1.Pod) *corev1.PodSpec {
	ref := metav1.GetControllerOf(p)
	if ref == nil || !slices.Contains([]string{"ReplicaSet", "StatefulSet", "DaemonSet", "Job"}, ref.Kind) {
		return nil
	}
	owner := t.get(kind{ref.APIVersion, ref.Kind}, p.Namespace, ref.Name)
	if owner == nil || owner.GetUID() != ref.UID {
		return nil
	}
	writes := owner.GetManagedFields()
	unchanged := owner.GetGeneration() == 1 || len(writes) > 0 &&
		!slices.ContainsFunc(writes, func(e metav1.ManagedFieldsEntry) bool {
			return e.Subresource == "" && !e.Time.Before(&p.CreationTimestamp)
		})
	var spec corev1.PodSpec
	switch o := owner.(type) {
	case *appsv1.ReplicaSet: // a Deployment makes a new one for each template
		spec, unchanged = o.Spec.Template.Spec, unchanged || o.Labels[appsv1.DefaultDeploymentUniqueLabelKey] != ""
	case *appsv1.StatefulSet:
		spec, unchanged = o.Spec.Template.Spec, o.Status.ObservedGeneration == o.Generation &&
			o.Status.UpdateRevision == p.Labels[appsv1.StatefulSetRevisionLabel]
	case *appsv1.DaemonSet:
		spec = o.Spec.Template.Spec
		spec.Affinity = p.Spec.Affinity // the controller pins each pod to its node
	case *batchv1.Job:
		spec = o.Spec.Template.Spec
	}
	if !unchanged || len(spec.Containers) == 0 {
		return nil
	}
	return &spec
}

func containers(s *corev1.PodSpec) []corev1.Container {
	return slices.Concat(s.InitContainers, s.Containers)
}

// container returns the zero value if the spec has none of that name.
func container(s *corev1.PodSpec, name string) corev1.Container {
	for _, c := range containers(s) {
		if c.Name == name {
			return c
		}
	}
	return corev1.Container{}
}

// constraint returns the required part of a scheduling constraint, named as in fit.Term,
// for comparison. Of terms on pods it has only the topology keys: the API server merges matchLabelKeys into them.
func constraint(s *corev1.PodSpec, name string) any {
	var keys []string
	var terms []corev1.PodAffinityTerm
	switch a := s.Affinity; {
	case name == spread:
		for _, c := range s.TopologySpreadConstraints {
			keys = append(keys, c.TopologyKey)
		}
	case a == nil:
	case name == nodeAffinity && a.NodeAffinity != nil:
		return a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	case name == "podAffinity" && a.PodAffinity != nil:
		terms = a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	case name == "podAntiAffinity" && a.PodAntiAffinity != nil:
		terms = a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	}
	for _, t := range terms {
		keys = append(keys, t.TopologyKey)
	}
	return keys
}

const (
	nodeSelector = "nodeSelector"
	nodeAffinity = "nodeAffinity"
	spread       = "topologySpreadConstraints"
)
