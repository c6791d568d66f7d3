package trace

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// isOutdated reports whether an unschedulable pod is of an earlier revision of its StatefulSet, whose current template
// fits on some node. The controller waits for such a pod for ever.
func (p *admitted) isOutdated(g pending.Group) bool {
	if g.Turn != pending.Unschedulable || g.Pod().Owner.Kind != "StatefulSet" {
		return false
	}
	set, isRead := p.t.WorkloadOf(p.Pod).(*appsv1.StatefulSet)
	if !isRead || set.Status.ObservedGeneration != set.Generation {
		return false
	}
	own := p.Labels[appsv1.StatefulSetRevisionLabel]
	isOfEarlierRevision := !slices.Contains([]string{"", set.Status.UpdateRevision}, own) && set.Status.UpdateRevision != ""
	template := &set.Spec.Template.Spec
	// In order, the controller creates a pod only if those before it are ready. One that is not may also show that the template is broken.
	wouldRecreate := set.Spec.PodManagementPolicy == appsv1.ParallelPodManagement || set.Status.ReadyReplicas >= set.Status.Replicas-1
	return isOfEarlierRevision && createsCurrentPods(set) && wouldRecreate && !p.mayBeBlockedByAddition(g, template) && g.FitsWith(template, p.injectedSelector())
}

// injectedSelector returns the part of the pod's nodeSelector that has another source than its template.
func (p *admitted) injectedSelector() map[string]string {
	injected := maps.Clone(p.Spec.NodeSelector)
	maps.DeleteFunc(injected, func(key, _ string) bool {
		return !slices.ContainsFunc(p.selector(key), func(o origin.Origin) bool { return o.Kind != "" })
	})
	return injected
}

// givesClaimsToNewImage reports whether the current template of the pod's StatefulSet would run another image on the pod's claims.
func (p *admitted) givesClaimsToNewImage() bool {
	set, isRead := p.t.WorkloadOf(p.Pod).(*appsv1.StatefulSet)
	hasClaim := slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil })
	return isRead && hasClaim && slices.ContainsFunc(containers(&set.Spec.Template.Spec), func(c corev1.Container) bool {
		return c.Image != container(&p.Spec, c.Name).Image
	})
}

// mayBeBlockedByAddition reports whether an obstacle may be something that every pod has beside its template: the claims
// of volumeClaimTemplates, an injected sidecar or constraint, or the default request of a LimitRange.
func (p *admitted) mayBeBlockedByAddition(g pending.Group, template *corev1.PodSpec) bool {
	return slices.ContainsFunc(p.failures(g), func(f fit.Failure) bool {
		if f.Resource == nil {
			// The API server adds the values of matchLabelKeys to a pod's spread constraints.
			hasSource := slices.ContainsFunc(p.failure(f), func(o origin.Origin) bool { return o.Kind != "" })
			return f.Volume != nil || f.Spread != nil || hasSource
		}
		name := corev1.ResourceName(f.Resource.Name)
		return slices.ContainsFunc(containers(&p.Spec), func(c corev1.Container) bool {
			written := container(template, c.Name).Resources
			_, hasRequest := written.Requests[name]
			_, hasLimit := written.Limits[name]
			_, isRequested := c.Resources.Requests[name]
			return isRequested && !hasRequest && !hasLimit
		})
	})
}

// createsCurrentPods reports whether a StatefulSet is meant to give every pod its current template. With OnDelete or a
// partition, that template may only be staged. Source: k8s.io/kubernetes, pkg/controller/statefulset, newVersionedStatefulSetPod.
func createsCurrentPods(set *appsv1.StatefulSet) bool {
	strategy := set.Spec.UpdateStrategy
	switch {
	case strategy.Type != appsv1.RollingUpdateStatefulSetStrategyType:
		return false
	case strategy.RollingUpdate == nil:
		return set.Status.CurrentRevision == set.Status.UpdateRevision
	}
	return strategy.RollingUpdate.Partition == nil || *strategy.RollingUpdate.Partition == 0
}
