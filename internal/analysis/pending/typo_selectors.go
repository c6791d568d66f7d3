package pending

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/spelling"
)

func (g *grouper) correctNodeSelector(c *correction) {
	selector := c.pod.Spec.NodeSelector
	for _, key := range slices.Sorted(maps.Keys(selector)) {
		value := selector[key]
		newKey, newValue, found := g.intendedLabel(key, value)
		if !found {
			continue
		}
		if newKey != key {
			delete(selector, key)
			c.changes = append(c.changes, edit.Change{Op: edit.Remove, Name: "nodeSelector" + podedit.Key(key)})
		}
		selector[newKey] = newValue
		c.what = append(c.what, fmt.Sprintf("the node selector %s=%s to %s=%s", key, value, newKey, newValue))
		c.changes = append(c.changes, podedit.Set("nodeSelector"+podedit.Key(newKey), labelValue(newValue)))
	}
}

func (g *grouper) correctNodeAffinity(c *correction) {
	affinity := c.pod.Spec.Affinity
	if affinity == nil || affinity.NodeAffinity == nil || affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return
	}
	for i, term := range affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		for j, written := range term.MatchExpressions {
			intended, found := g.intendedRequirement(written)
			if !found {
				continue
			}
			term.MatchExpressions[j] = intended
			path := fmt.Sprintf("%s.nodeSelectorTerms[%d].matchExpressions[%d]", podedit.RequiredNodeAffinity, i, j)
			c.what = append(c.what, fmt.Sprintf("the node affinity %s to %s", requirementText(written), requirementText(intended)))
			c.changes = append(c.changes, podedit.Set(path, podedit.JSON(intended)))
		}
	}
}

func requirementText(r corev1.NodeSelectorRequirement) string {
	return fit.NodeSelectorText(&corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{r}}},
	})
}

func (g *grouper) intendedRequirement(r corev1.NodeSelectorRequirement) (_ corev1.NodeSelectorRequirement, found bool) {
	switch {
	case r.Operator == corev1.NodeSelectorOpExists && len(g.values(r.Key)) == 0:
		r.Key, found = g.intendedKey(r.Key)
	case r.Operator == corev1.NodeSelectorOpIn && len(r.Values) == 1:
		var value string
		r.Key, value, found = g.intendedLabel(r.Key, r.Values[0])
		r.Values = []string{value}
	}
	return r, found
}

// intendedLabel returns the label of some node for which a selector's label is a typo. There is none if a node has the
// selector's label, or had it when one of its pods was scheduled.
func (g *grouper) intendedLabel(key, value string) (newKey, newValue string, found bool) {
	values := g.rawValues(key)
	if slices.Contains(values, value) || len(g.formerlyLabelled(map[string]string{key: value})) > 0 {
		return "", "", false
	}
	if len(values) > 0 {
		if synonym, isKnown := synonymOf(key, value); isKnown && slices.Contains(values, synonym) {
			return key, synonym, true
		}
		newValue, found = onlyResembling(value, values)
		return key, newValue, found
	}
	newKey, found = g.intendedKey(key)
	if synonym, isKnown := synonymOf(newKey, value); isKnown && !slices.Contains(g.rawValues(newKey), value) {
		value = synonym
	}
	return newKey, value, found && slices.Contains(g.rawValues(newKey), value)
}

// synonymOf returns the other usual way to write a label's value. kubeadm leaves the value of a role empty, and k3s writes
// "true". The kubelet names an architecture as Go does, and not as uname does.
func synonymOf(key, value string) (synonym string, isKnown bool) {
	switch {
	case strings.HasPrefix(key, "node-role.kubernetes.io/"):
		synonym, isKnown = map[string]string{"": "true", "true": ""}[value]
	case key == corev1.LabelArchStable:
		synonym, isKnown = map[string]string{"x86_64": "amd64", "aarch64": "arm64"}[value]
	}
	return synonym, isKnown
}

// The former and the present key of the control plane's label and taint.
const (
	masterRole       = "node-role.kubernetes.io/master"
	controlPlaneRole = "node-role.kubernetes.io/control-plane"
)

// tolerateRenamedTaint completes the correction of a pod that selects and tolerates the control plane by its former name.
func (c *correction) tolerateRenamedTaint() {
	tolerates := func(key string) bool {
		return slices.ContainsFunc(c.pod.Spec.Tolerations, func(t corev1.Toleration) bool { return t.Key == key || t.Key == "" })
	}
	selects := func(change edit.Change) bool { return strings.Contains(change.Name+change.Value, controlPlaneRole) }
	if !slices.ContainsFunc(c.changes, selects) || !tolerates(masterRole) || tolerates(controlPlaneRole) {
		return
	}
	toleration := corev1.Toleration{Key: controlPlaneRole, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}
	c.pod.Spec.Tolerations = append(c.pod.Spec.Tolerations, toleration)
	c.what = append(c.what, "its toleration")
	c.changes = append(c.changes, edit.Change{Op: edit.Append, Name: "tolerations", Value: podedit.JSON(toleration)})
}

// renamedLabels are the node labels that Kubernetes or kubeadm have replaced.
var renamedLabels = map[string]string{
	masterRole:                          controlPlaneRole,
	corev1.LabelFailureDomainBetaZone:   corev1.LabelTopologyZone,
	corev1.LabelFailureDomainBetaRegion: corev1.LabelTopologyRegion,
	corev1.LabelInstanceType:            corev1.LabelInstanceTypeStable,
}

func (g *grouper) intendedKey(key string) (string, bool) {
	if renamed, ok := renamedLabels[key]; ok {
		return renamed, true
	}
	keys := map[string]bool{}
	for _, node := range g.in.World.Nodes {
		for known := range node.Labels {
			keys[known] = true
		}
	}
	return onlyResembling(key, slices.Collect(maps.Keys(keys)))
}

// onlyResembling returns the known name for which a name is a typo, unless there are several.
func onlyResembling(written string, known []string) (string, bool) {
	similar := slices.DeleteFunc(slices.Clone(known), func(name string) bool { return !isTypoOf(written, name) })
	if len(similar) != 1 {
		return "", false
	}
	return similar[0], true
}

// isTypoOf reports whether a name is a slip for another. Names that differ in a number, in their first letter or only in
// their last one are usually those of different things: pool-1 and pool-2, gpu and cpu, or us-east-1a and us-east-1b.
// So are names that differ in a code: m6g.large and m6i.large, or team-a-pool and team-b-pool.
func isTypoOf(written, known string) bool {
	a, b := strings.ToLower(written), strings.ToLower(known)
	digits := func(s string) string {
		return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return !unicode.IsDigit(r) }), " ")
	}
	switch {
	case a == b:
		return written != known
	case min(len(a), len(b)) < 3, a[0] != b[0], digits(a) != digits(b), a[:len(a)-1] == b[:len(b)-1]:
		return false
	}
	return spelling.Distance(a, b) == 1 && slices.Equal(codesIn(a), codesIn(b))
}

// codesIn returns the parts of a name that are single letters or have a digit.
func codesIn(name string) []string {
	parts := strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return slices.DeleteFunc(parts, func(part string) bool { return len(part) > 1 && !strings.ContainsFunc(part, unicode.IsDigit) })
}
