package pending

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fit"
	"github.com/ktriage/ktriage/internal/parse/spelling"
	"github.com/ktriage/ktriage/internal/scheduling/podedit"
)

// A correction is a copy of a pod without its typos, and the changes of its spec that lead there.
type correction struct {
	pod     *corev1.Pod
	changes []edit.Change
	// what has a phrase for each typo, such as "the cpu request of container web from 500 to 500m".
	what []string
	// cuts are the requests among them.
	cuts []fit.Edit
}

// correctTypos returns the change that corrects the obvious typos in a pod's requests and selectors, if it then fits.
func (g *grouper) correctTypos(x Group, s subject) []Change {
	c := correction{pod: s.pod.DeepCopy()}
	g.correctRequests(&c)
	if len(g.runsOn(s.pod)) == 0 { // otherwise the selector has worked, and a node has lost its label
		g.correctNodeSelector(&c)
		g.correctNodeAffinity(&c)
	}
	node, fits := g.model.Destination(c.pod)
	if len(c.changes) == 0 || !fits {
		return nil
	}
	summary := "correct " + strings.Join(c.what, ", and ") + " in " + s.holder()
	wanted := min(max(1, replicas(x).Own), mostSimulated)
	left := wanted - g.model.Places(c.pod, wanted)
	if left > 0 {
		summary += stillPending(left)
	}
	change := s.patch(summary, c.changes...).unless("the present value is intended, and a node for it is yet to be added")
	change.Harm, change.Node, change.Edits, change.Left = fit.PodOnly, node, c.cuts, left
	change.keepsRollout = true
	return []Change{change}
}

// mostSimulated is how many replicas stand for all.
const mostSimulated = 200

// intendedAmount returns what a request was meant to be, if it has the wrong unit: 500 for 500m, or 512Gi for 512Mi.
// Smaller numbers, such as 64 cores, are what some pods really need.
func intendedAmount(name corev1.ResourceName, amount int64) (text string, intended int64, isTypo bool) {
	const gibibyte, gigabyte = 1 << 30, 1_000_000_000
	isCount := func(unit int64) bool { return amount%unit == 0 && amount/unit >= 100 && amount/unit < 1000 }
	switch {
	case name == corev1.ResourceCPU && amount%1000 == 0 && (amount >= 100_000 || amount == 50_000):
		return fmt.Sprint(amount/1000, "m"), amount / 1000, true
	case name == corev1.ResourceMemory && isCount(gibibyte):
		return fmt.Sprint(amount/gibibyte, "Mi"), amount >> 10, true
	case name == corev1.ResourceMemory && isCount(gigabyte):
		return fmt.Sprint(amount/gigabyte, "M"), amount / 1000, true
	}
	return "", 0, false
}

// farBeyond is how many times a request must exceed the largest node or the quota to count as a typo (heuristic).
const farBeyond = 8

func (g *grouper) correctRequests(c *correction) {
	for _, container := range podedit.Containers(&c.pod.Spec) { // it shares its maps with the pod
		for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
			requests, limits := container.Resources.Requests, container.Resources.Limits
			written := requests[name]
			from := amount(requests, name)
			text, to, isTypo := intendedAmount(name, from)
			if !isTypo || from < farBeyond*largest(g.in.World.Nodes, name) {
				continue
			}
			requests[name] = quantityOf(name, to)
			c.what = append(c.what, fmt.Sprintf("the %s request of container %s from %s to %s", name, container.Name, &written, text))
			c.changes = append(c.changes, podedit.Set(container.Path+".resources.requests."+string(name), text))
			c.cuts = append(c.cuts, fit.Edit{Kind: fit.LowerRequest, Resource: string(name), Container: container.Name, From: from, To: to})
			if text, _, isTypo := intendedAmount(name, amount(limits, name)); isTypo {
				c.what[len(c.what)-1] += " (with its limit)"
				c.changes = append(c.changes, podedit.Set(container.Path+".resources.limits."+string(name), text))
			}
		}
	}
}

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
		newValue, found = onlyResembling(value, values)
		return key, newValue, found
	}
	newKey, found = g.intendedKey(key)
	return newKey, value, found && slices.Contains(g.rawValues(newKey), value)
}

// renamedLabels are the node labels that Kubernetes or kubeadm have replaced.
var renamedLabels = map[string]string{
	"node-role.kubernetes.io/master":    "node-role.kubernetes.io/control-plane",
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
