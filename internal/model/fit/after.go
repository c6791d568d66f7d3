package fit

import (
	"maps"

	v1 "k8s.io/api/core/v1"
)

// After returns the model in which some nodes are uncordoned, untainted or labelled. It ignores other edits.
func (m *Model) After(edits []Edit) *Model {
	for _, e := range edits {
		switch node := e.Object.Name; e.Kind {
		case Uncordon:
			m, _ = uncordon(node).do(m, nil)
		case RemoveTaint:
			m, _ = removeTaint(node, e.Taint).do(m, nil)
		case AddLabel:
			m, _ = label(node, e.Labels).do(m, nil)
		}
	}
	return m
}

// MissingLabels returns the labels that a node lacks for a pod's nodeSelector and node affinity. It leaves out those
// that Kubernetes sets.
func (m *Model) MissingLabels(pod *v1.Pod, node string) map[string]string {
	i, ok := m.byName[node]
	if !ok {
		return nil
	}
	missing := map[string]string{}
	for key, value := range pod.Spec.NodeSelector {
		if present, isSet := m.nodes[i].node.Labels[key]; (!isSet || present != value) && !ofKubernetes(key) {
			missing[key] = value
		}
	}
	if a := pod.Spec.Affinity; a != nil && a.NodeAffinity != nil {
		maps.Copy(missing, labelsFor(a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution, m.nodes[i]))
	}
	return missing
}
