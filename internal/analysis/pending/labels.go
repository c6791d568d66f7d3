package pending

import (
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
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
func (g *grouper) restoreLabels(x Group, s subject, proved []fit.Change) []Change {
	for _, c := range proved {
		e := c.Edits[0]
		isOther := func(o fit.Edit) bool { return o.Kind != fit.AddLabel || !maps.Equal(o.Labels, e.Labels) }
		if slices.ContainsFunc(c.Edits, isOther) {
			continue
		}
		names := g.formerlyLabelled(e.Labels)
		lacksOnlyLabels := func(name string) bool {
			return !slices.ContainsFunc(g.model.Node(s.pod, name), func(f fit.Failure) bool { return f.Plugin != fit.NodeAffinity })
		}
		i := slices.IndexFunc(names, lacksOnlyLabels)
		if i < 0 {
			continue
		}
		summary := "label " + plural(len(names), "node") + " " + checks.List(names, 3) + " with " + labels.Set(e.Labels).String()
		change := x.nodeEditor.label(summary, e.Labels, names...).unless("the label was removed on purpose")
		change.Harm, change.Node, change.Nodes, change.restores = fit.Others, names[i], len(names), true
		for _, name := range names {
			e.Object.Name = name
			change.Edits = append(change.Edits, e)
		}
		return []Change{change}
	}
	return nil
}

// label is the model's edit of one node. If several nodes could get the label and none is known to have had it, the choice
// is a guess, so it is no step of a plan.
func (g *grouper) label(s subject, e fit.Edit) Change {
	editor := g.nodeEditor()
	if g.hadLabels(s, e) {
		return editor.label("", e.Labels, e.Object.Name).unless("the label was removed on purpose")
	}
	editor.isCluster = editor.isCluster && len(editor.nodes) == 1
	return editor.label("", e.Labels, e.Object.Name).unless("the label does not describe the node correctly")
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
