package fit

import (
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// The annotations with which a pod asks node autoscalers not to evict it.
const (
	SafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	DoNotDisrupt = "karpenter.sh/do-not-disrupt"
)

// WhyImmovable says what the eviction of a running pod could lose, as a clause about "it". It returns "" if the pod's
// controller creates an equal pod, which any node can run.
func WhyImmovable(pod *v1.Pod) string {
	owner := metav1.GetControllerOfNoCopy(pod)
	switch {
	case owner == nil:
		return "it has no controller that would create it again"
	case comesBack(pod):
		return "it belongs to its node"
	case owner.Kind == "StatefulSet":
		return "it is a member of a StatefulSet, which may keep state in memory or need it for a quorum"
	case owner.Kind != "ReplicaSet" && owner.Kind != "ReplicationController":
		return "its " + owner.Kind + " may lose its work, or not replace it"
	case pod.Annotations[SafeToEvict] == "false", pod.Annotations[DoNotDisrupt] == "true":
		return "an annotation asks not to evict it"
	case len(pod.Spec.ResourceClaims) > 0:
		return "it holds devices"
	case pod.Spec.HostNetwork, slices.ContainsFunc(pod.Spec.Containers, hasHostPort):
		return "clients may reach it at the address of its node"
	}
	for _, volume := range pod.Spec.Volumes {
		switch {
		case volume.EmptyDir != nil, volume.Ephemeral != nil:
			return "it would lose the data in its volume " + volume.Name
		case volume.HostPath != nil, volume.PersistentVolumeClaim != nil:
			return "the data in its volume " + volume.Name + " may exist only on its node"
		}
	}
	return ""
}

func hasHostPort(c v1.Container) bool {
	return slices.ContainsFunc(c.Ports, func(port v1.ContainerPort) bool { return port.HostPort != 0 })
}

// canMove reports whether some pods can be evicted together without a loss: each is movable, their disruption budgets
// allow it, and other nodes have room for all replacements.
func (m *Model) canMove(pods []*podInfo) bool {
	isImmovable := func(p *podInfo) bool { return WhyImmovable(p.pod) != "" || p.pod.DeletionTimestamp != nil }
	if slices.ContainsFunc(pods, isImmovable) || !m.areWithinBudgets(pods) {
		return false
	}
	var left []string
	for _, p := range pods {
		left = append(left, p.Node)
	}
	for i, p := range pods {
		replacement := p.replacement()
		node, found := m.Destination(replacement, left...)
		if !found {
			return false
		}
		if i < len(pods)-1 {
			m = m.With(replacement, node)
		}
	}
	return true
}

// areWithinBudgets reports whether the eviction API would accept all the pods. Unlike the scheduler, it takes an empty
// selector to match every pod, and it refuses a pod that has several budgets.
func (m *Model) areWithinBudgets(pods []*podInfo) bool {
	if _, isUnread := m.unread(PodDisruptionBudgets); isUnread {
		return false
	}
	used := map[*policyv1.PodDisruptionBudget]int32{}
	for _, p := range pods {
		matches := 0
		for _, budget := range m.cluster.PodDisruptionBudgets {
			if budget.Namespace != p.pod.Namespace {
				continue
			}
			selector, err := metav1.LabelSelectorAsSelector(budget.Spec.Selector)
			if err != nil || !selector.Matches(p.Labels) {
				continue
			}
			matches++
			used[budget]++
			if matches > 1 || used[budget] > budget.Status.DisruptionsAllowed {
				return false
			}
		}
	}
	return true
}

// isOnlyReplica reports whether the controller of a movable pod has no other pod on any node.
func (m *Model) isOnlyReplica(p *podInfo) bool {
	own := metav1.GetControllerOfNoCopy(p.pod)
	return !slices.ContainsFunc(m.placed[p.pod.Namespace], func(other placement) bool {
		owner := metav1.GetControllerOfNoCopy(other.pod.pod)
		return other.pod != p && owner != nil && owner.Kind == own.Kind && owner.Name == own.Name
	})
}

// replacement returns the pod that the controller creates in place of an evicted one.
func (p *podInfo) replacement() *v1.Pod {
	pod := p.own()
	pod.Spec.NodeName = ""
	pod.Status = v1.PodStatus{}
	return pod
}

// Destination returns a node on which a pod fits now, other than the excluded ones.
func (m *Model) Destination(pod *v1.Pod, excluded ...string) (node string, found bool) {
	verdict := m.Judge(pod)
	i := slices.IndexFunc(verdict.Fits, func(node string) bool { return !slices.Contains(excluded, node) })
	if verdict.State != Fits || i < 0 {
		return "", false
	}
	return verdict.Fits[i], true
}

// With returns the model in which a pod is bound to one of its nodes.
func (m *Model) With(pod *v1.Pod, node string) *Model {
	bound := *pod
	bound.Spec.NodeName = node
	info := newPodInfo(&bound)
	i := m.byName[node]

	c := m.clone()
	c.nodes[i] = c.nodes[i].with([]*podInfo{info}, nil)
	c.placed = maps.Clone(m.placed)
	c.placed[pod.Namespace] = append(slices.Clip(m.placed[pod.Namespace]), placement{info, i})
	c.repelling = repulsions(c.nodes)
	return c
}

// Tolerates reports whether the resident has a toleration that names a taint's key.
func (r Resident) Tolerates(key string) bool {
	return slices.ContainsFunc(r.info.pod.Spec.Tolerations, func(t v1.Toleration) bool { return t.Key == key })
}

// Requires reports whether the resident could only be scheduled to a node with some labels.
func (r Resident) Requires(wanted labels.Set) bool {
	spec := &r.info.pod.Spec
	for key, value := range wanted {
		if selected, ok := spec.NodeSelector[key]; (!ok || selected != value) && !affinityRequires(spec.Affinity, key, value) {
			return false
		}
	}
	return len(wanted) > 0
}

func affinityRequires(affinity *v1.Affinity, key, value string) bool {
	if affinity == nil || affinity.NodeAffinity == nil || affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return false
	}
	requires := func(r v1.NodeSelectorRequirement) bool {
		return r.Key == key && r.Operator == v1.NodeSelectorOpIn && slices.Equal(r.Values, []string{value})
	}
	terms := affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
	return len(terms) == 1 && slices.ContainsFunc(terms[0].MatchExpressions, requires)
}
