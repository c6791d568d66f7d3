package pending

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// formerlyLabelled returns the nodes that lack some labels, but run a pod that required them.
func (g *grouper) formerlyLabelled(wanted labels.Set) (names []string) {
	requires := func(r fit.Resident) bool { return r.Requires(wanted) }
	for _, node := range g.in.World.Nodes {
		isLabelled := wanted.AsSelectorPreValidated().Matches(labels.Set(node.Labels))
		if !isLabelled && slices.ContainsFunc(g.model.Residents(node.Name), requires) {
			names = append(names, node.Name)
		}
	}
	slices.Sort(names)
	return names[:min(len(names), mostReopened)]
}

// hadLabels reports whether the node of an edit has lost the labels that the edit sets.
func (g *grouper) hadLabels(s subject, e fit.Edit) bool {
	requires := func(r fit.Resident) bool { return r.Requires(e.Labels) }
	return g.model != nil && (slices.Contains(g.runsOn(s.pod), e.Object.Name) || slices.ContainsFunc(g.model.Residents(e.Object.Name), requires))
}

// restoreLabels returns the change that gives the labels of the pod's selector back to all nodes that have lost them.
// The model tries only a few nodes of each sort, so it may not have tried these.
func (g *grouper) restoreLabels(x Group, proved []fit.Change) []Change {
	for _, c := range proved {
		if !onlyLabels(c) {
			continue
		}
		wanted := c.Edits[0].Labels
		if change, helps := g.giveBack(x, wanted, g.formerlyLabelled(wanted), ""); helps {
			return []Change{change.unless(labelRemoved)}
		}
	}
	return nil
}

// RestoresLabels reports whether the change labels nodes that are known to have had those labels.
func (c Change) RestoresLabels() bool {
	return c.restores && len(c.Edits) > 0 && c.Edits[0].Kind == fit.AddLabel
}

const labelRemoved = "the label was removed on purpose"

// onlyLabels reports whether a change does no more than give the same labels to some nodes.
func onlyLabels(c fit.Change) bool {
	return !slices.ContainsFunc(c.Edits, func(e fit.Edit) bool { return e.Kind != fit.AddLabel || !maps.Equal(e.Labels, c.Edits[0].Labels) })
}

// giveBack returns the change that labels some nodes, if that frees the group's example. The reason ends its summary.
func (g *grouper) giveBack(x Group, wanted map[string]string, names []string, reason string) (Change, bool) {
	if len(names) == 0 {
		return Change{}, false
	}
	var edits []fit.Edit
	for _, name := range names {
		edits = append(edits, fit.Edit{Kind: fit.AddLabel, Object: fit.Ref{Kind: fit.Nodes, Name: name}, Labels: wanted})
	}
	proof := g.prove(edits, func(victim) bool { return true })
	summary := "label " + nodesNamed(names) + " with " + labels.Set(wanted).String() + reason
	return g.nodeEditor().label(summary, wanted, names...).restoring(edits, proof), proof.frees(x.workload())
}

// OnlyNodeNewerThan returns the node that has registered since a time. It is nil if there is none, or several.
func (g Group) OnlyNodeNewerThan(since time.Time) (only *corev1.Node) {
	if g.grouper == nil {
		return nil
	}
	for _, node := range g.grouper.in.World.Nodes {
		if node.CreationTimestamp.Time.Before(since) {
			continue
		}
		if only != nil {
			return nil
		}
		only = node
	}
	return only
}

// LostLabels returns the example's labels that a node may have lost when it registered again. There are none if another
// node has them, because the pod may have run there. Nor are there if the node has another value, and so belongs to
// another pool, or if one of them isolates nodes, which only an administrator may decide.
func (g Group) LostLabels(node *corev1.Node) map[string]string {
	missingOn := func(n *corev1.Node) map[string]string {
		return g.grouper.model.MissingLabels(g.grouper.pods[g.pod.ID()], n.Name)
	}
	missing := missingOn(node)
	for key := range missing {
		if _, isSet := node.Labels[key]; isSet || isRestricted(key) {
			return nil
		}
	}
	hasThem := func(other *corev1.Node) bool {
		return len(missingOn(other)) == 0 || labels.SelectorFromValidatedSet(missing).Matches(labels.Set(other.Labels))
	}
	if slices.ContainsFunc(g.grouper.in.World.Nodes, hasThem) {
		return nil
	}
	return missing
}

// isRestricted reports whether a label is of the namespace that the NodeRestriction admission plugin keeps kubelets from setting.
func isRestricted(key string) bool {
	prefix, _, _ := strings.Cut(key, "/")
	return strings.HasSuffix("."+prefix, "."+corev1.LabelNamespaceNodeRestriction)
}

// Relabel returns the change that gives its lost labels back to a node. There is none if the example would still not fit.
func (g Group) Relabel(node *corev1.Node, lost map[string]string) (Change, bool) {
	c, helps := g.grouper.giveBack(g, lost, []string{node.Name}, ", because it has registered again without that label")
	return c.unless("the node now has another purpose"), helps
}

// labelAnyNode replaces a change of the model that labels a node which is not known to have had the label. Only the
// operator knows which node it describes. There is none if the change has other edits too, because they depend on that node.
func labelAnyNode(proved fit.Change) (Change, bool) {
	if !onlyLabels(proved) {
		return Change{}, false
	}
	wanted := proved.Edits[0].Labels
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		pairs = append(pairs, key+"="+wanted[key])
	}
	c := decide("label the nodes that are meant for the pod with "+labels.Set(wanted).String(), each("kubectl label node {node}", pairs))
	c.Harm, c.Cost.Undo = proved.Harm, "remove the label"
	c.Edits = []fit.Edit{{Kind: fit.AddLabel, Object: fit.Ref{Kind: fit.Nodes}, Labels: wanted}}
	return c.when("the label describes one of the nodes"), true
}

func (e nodeEditor) label(summary string, wanted map[string]string, names ...string) Change {
	var pairs []string
	var changes []edit.Change
	var replaced string
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		for _, name := range names {
			if old, isSet := e.node(name).Labels[key]; isSet && old != wanted[key] {
				replaced = and(replaced, "the label "+key+"="+old)
			}
		}
		pairs = append(pairs, key+"="+wanted[key])
		changes = append(changes, podedit.Set("metadata.labels"+podedit.Key(key), labelValue(wanted[key])))
	}
	c := editNodes(summary, names, changes...)
	if !e.isCluster {
		c = decide(summary, each("kubectl label node", slices.Concat(names, pairs)))
		c.repair[0].template += " --overwrite"
		if replaced == "" {
			c.Cost.Undo = "remove the label"
		}
	}
	return c.givingUp(replaced)
}

// labelValue quotes a value that YAML would read as a number, a boolean or null.
func labelValue(value string) string {
	if read, err := field.Value(value); err == nil && read == any(value) && value != "" {
		return value
	}
	return strconv.Quote(value)
}

// rawValues returns the values that the nodes have for a label.
func (g *grouper) rawValues(key string) []string {
	values := map[string]bool{}
	for _, node := range g.in.World.Nodes {
		if value, ok := node.Labels[key]; ok {
			values[value] = true
		}
	}
	return slices.Sorted(maps.Keys(values))
}

// selectsNodes reports whether a pod asks for other labels than those that every node has.
func selectsNodes(pod *corev1.Pod) bool {
	for key := range pod.Spec.NodeSelector {
		if key != corev1.LabelOSStable && key != corev1.LabelArchStable {
			return true
		}
	}
	affinity := pod.Spec.Affinity
	return affinity != nil && affinity.NodeAffinity != nil && affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil
}
