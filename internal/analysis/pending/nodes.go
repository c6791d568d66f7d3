package pending

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

const (
	// mostReopened is how many nodes one command names.
	mostReopened = 100
	// closedTogether is the time within which nodes count as closed by the same operation (heuristic).
	closedTogether = 10 * time.Minute
	// closedLongAgo is how long before the pods began to wait a node must have been closed for that to count as deliberate (heuristic).
	closedLongAgo = 24 * time.Hour

	// The fields that close a node, as managedFields names them.
	cordonField = "f:unschedulable"
	taintsField = "f:taints"
)

// A nodeEditor writes the changes of Node objects. For files it writes kubectl commands, because their reader may not
// run ktriage against the cluster.
type nodeEditor struct {
	nodes     []*corev1.Node
	isCluster bool
	// held are the nodes that a program has closed, and is still working on.
	held map[string]placement.Hold
	// abandoned are the nodes that a program has cordoned and left behind, so that no maintenance is under way.
	abandoned map[string]bool
}

func (g *grouper) nodeEditor() nodeEditor {
	editor := nodeEditor{isCluster: g.in.IsCluster, held: g.held, abandoned: g.abandoned}
	if g.in.World != nil {
		editor.nodes = g.in.World.SeenNodes
	}
	return editor
}

func (e nodeEditor) node(name string) *corev1.Node {
	for _, node := range e.nodes {
		if node.Name == name {
			return node
		}
	}
	return &corev1.Node{}
}

// editNodes returns the change that makes the same edit on some nodes.
func editNodes(summary string, names []string, changes ...edit.Change) Change {
	l := Workload{Kind: "Node", Name: names[0]}.fix(changes...)
	if len(names) > 1 {
		isUnusable := func(name string) bool { return !command.Usable(name) }
		l = line{action: &edit.Nodes{Names: names, Changes: changes}, withheld: slices.ContainsFunc(names, isUnusable)}
	}
	c := decide(summary, l)
	c.Cost.Undo = effect.Journal
	return c
}

func (e nodeEditor) uncordon(summary string, names ...string) Change {
	c := editNodes(summary, names, edit.Change{Op: edit.Remove, Name: "spec.unschedulable"})
	if !e.isCluster {
		c = decide(summary, each("kubectl uncordon", names))
		c.Cost.Undo = "use kubectl cordon"
	}
	mayBeInMaintenance := func(name string) bool { return !e.abandoned[name] }
	if !e.isCluster || slices.ContainsFunc(names, mayBeInMaintenance) {
		c = c.unless(underMaintenance)
	}
	return c.givingUp("the cordon, which keeps new pods off the node")
}

// uncordonEach is for nodes whose names are unknown. Nor is it known then whether a program holds one, which ktriage fix checks.
func (e nodeEditor) uncordonEach() Change {
	uncordon := &edit.Object{Resource: "node", Name: "{node}", Changes: []edit.Change{{Op: edit.Remove, Name: "spec.unschedulable"}}}
	l := line{action: &command.Template{Action: uncordon}}
	if !e.isCluster {
		l = sh("kubectl uncordon {node}")
	}
	return decide("uncordon each node", l).unless(underMaintenance)
}

// untaint removes the taints with a key. If the effect is not empty, it removes only the taint with that effect.
func (e nodeEditor) untaint(summary string, taint fit.Taint, names ...string) Change {
	hasSeveral := func(name string) bool {
		others := slices.DeleteFunc(slices.Clone(e.node(name).Spec.Taints), func(t corev1.Taint) bool {
			return t.Key != taint.Key
		})
		return len(others) > 1
	}
	c := editNodes(summary, names, edit.Change{Op: edit.Remove, Name: "spec.taints[key=" + taint.Key + "]"})
	if !e.isCluster || slices.ContainsFunc(names, hasSeveral) { // a path selects a taint by only one field
		c = decide(summary, kubectlUntaint(taint, names))
		c.Cost.Undo = "add the taint again"
	}
	return c.givingUp(podedit.Isolation(taint.Key))
}

// reopen writes the model's edit of one node. If the node was probably closed on purpose, that is no step of a plan.
func (e nodeEditor) reopen(proved fit.Edit, isDeliberate bool) (c Change) {
	name := proved.Object.Name
	e.isCluster = e.isCluster && !isDeliberate
	if proved.Kind == fit.Uncordon {
		c = e.uncordon("", name)
	} else {
		c = e.untaint("", *proved.Taint, name).unless(meantToRepel)
	}
	if isDeliberate {
		return c.when("node " + name + " was not closed on purpose, although it seems so")
	}
	return c
}

func kubectlUntaint(taint fit.Taint, names []string) line {
	if taint.Effect == "" {
		return each("kubectl taint nodes", slices.Concat(names, []string{taint.Key + "-"}))
	}
	return each("kubectl taint node", slices.Concat(names, []string{taint.Key + ":" + taint.Effect + "-"}))
}

// reopening returns one change for all the nodes that were closed together, if the model's change only uncordons some
// of them or removes their taint.
func (x Group) reopening(proved fit.Change) (Change, bool) {
	first := proved.Edits[0]
	var names []string
	for _, e := range proved.Edits {
		isSameTaint := e.Kind == fit.RemoveTaint && first.Kind == fit.RemoveTaint && *e.Taint == *first.Taint
		isUncordon := e.Kind == fit.Uncordon && first.Kind == fit.Uncordon
		if !isSameTaint && !isUncordon {
			return Change{}, false
		}
		names = append(names, e.Object.Name)
	}
	needed := slices.Clone(names)
	closed, isTimed := x.closedAlike(first)
	isReserved := first.Kind == fit.RemoveTaint && reserves(first.Taint.Key)
	names = slices.DeleteFunc(closed, func(name string) bool { return isReserved && !slices.Contains(needed, name) })
	helps := func(name string) bool { return slices.Contains(needed, name) || x.isOnlyClosed(name) }
	if !slices.ContainsFunc(names, helps) || (len(names) == 1 && slices.Equal(names, needed)) {
		return Change{}, false
	}
	names = names[:min(len(names), mostReopened)]
	left := 0
	nodes := nodesNamed(names)
	if len(names) <= len(needed) && proved.Left > 0 {
		left = proved.Left
		nodes += stillPending(left)
	}
	var c Change
	if first.Kind == fit.Uncordon {
		c = x.nodeEditor.uncordon("uncordon "+nodes, names...)
	} else {
		c = x.nodeEditor.untaint("remove taint "+first.Taint.Key+" from "+nodes, *first.Taint, names...)
		c = c.unless(meantToRepel)
	}
	if len(names) > len(needed) && !isTimed {
		c = c.unlessClosedApart()
	}
	c.Harm = proved.Harm
	c.Node = proved.Node
	c.Nodes = proved.Nodes
	c.Edits = proved.Edits
	c.Left = left
	isLeftOut := func(name string) bool { return !slices.Contains(names, name) }
	if slices.ContainsFunc(needed, isLeftOut) {
		c.Node = names[0]
		c.Edits = nil
		for _, name := range names {
			first.Object.Name = name
			c.Edits = append(c.Edits, first)
		}
	}
	return c, true
}

// unlessClosedApart adds the condition for nodes that may not have been closed together.
func (c Change) unlessClosedApart() Change {
	if c.Unless != "" {
		c.Unless += ", or "
	}
	c.Unless += "one of these nodes was closed for a reason of its own"
	return c
}

func stillPending(pods int) string {
	return "; this alone still leaves " + checks.Count(pods, "pod") + " Pending"
}

// isOnlyClosed reports whether nothing but a cordon or a taint keeps the pod off a candidate node.
func (x Group) isOnlyClosed(node string) bool {
	isOther := func(f fit.Failure) bool { return f.Taint == nil && f.Plugin != fit.NodeUnschedulable }
	return slices.ContainsFunc(x.near, func(n fit.Group) bool {
		return slices.Contains(n.Nodes, node) && !slices.ContainsFunc(n.Failures, isOther)
	})
}

// keptClosed returns the nodes that a change reopens, although closedAtOnce leaves them out.
func (x Group) keptClosed(c fit.Change) (names []string) {
	for _, e := range c.Edits {
		if e.Kind != fit.Uncordon && e.Kind != fit.RemoveTaint {
			continue
		}
		if closed, _ := x.closedAlike(e); !slices.Contains(closed, e.Object.Name) {
			names = append(names, e.Object.Name)
		}
	}
	return names
}

// closedAlike returns the node of an edit and the pod's candidate nodes that have the same cordon or taint, filtered by
// closedAtOnce.
func (x Group) closedAlike(e fit.Edit) (names []string, isTimed bool) {
	field := cordonField
	if e.Kind == fit.RemoveTaint {
		field = taintsField
	}
	isClosed := func(node *corev1.Node) bool {
		if e.Kind == fit.Uncordon {
			return node.Spec.Unschedulable
		}
		return slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
			return t.Key == e.Taint.Key && t.Value == e.Taint.Value && string(t.Effect) == e.Taint.Effect
		})
	}
	isWanted := map[string]bool{e.Object.Name: true}
	for _, candidates := range x.near {
		if standingOf(candidates) == controlPlane {
			continue
		}
		for _, name := range candidates.Nodes {
			isWanted[name] = true
		}
	}
	isLeftOut := func(node *corev1.Node) bool { return !isWanted[node.Name] || !isClosed(node) }
	names, isTimed = x.nodeEditor.closedAtOnce(slices.DeleteFunc(slices.Clone(x.nodeEditor.nodes), isLeftOut), field, x.Since)
	slices.Sort(names)
	return names, isTimed
}

// closedAtOnce is the rule for which nodes a plan may reopen: those that the latest operation on a field has closed.
// It leaves out a node that must stay closed, and one whose time is unknown. It also leaves out one that was
// closed long before the others, or long before the pods began to wait.
// If no node's time is known, it leaves out only the first sort, and isTimed is false.
func (e nodeEditor) closedAtOnce(nodes []*corev1.Node, field string, waitingSince time.Time) (names []string, isTimed bool) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), e.staysClosed)
	var newest time.Time
	for _, node := range nodes {
		if at := lastWritten(node, field); at.After(newest) {
			newest = at
		}
	}
	if !newest.IsZero() && waitingSince.Sub(newest) > closedLongAgo {
		return nil, true
	}
	for _, node := range nodes {
		if newest.Sub(lastWritten(node, field)) <= closedTogether {
			names = append(names, node.Name)
		}
	}
	return names, !newest.IsZero()
}

// staysClosed reports whether a node is failing, is being removed, or is held by the program that has closed it.
func (e nodeEditor) staysClosed(node *corev1.Node) bool {
	return e.isHeld(node.Name) || isLeaving(node)
}

func (e nodeEditor) isHeld(node string) bool { return e.held[node].Name != "" }

// await returns the change for pods that need some nodes, if one of those is held.
func (e nodeEditor) await(names []string) (Change, bool) {
	i := slices.IndexFunc(names, e.isHeld)
	if i < 0 {
		return Change{}, false
	}
	name, hold := names[i], e.held[names[i]]
	summary := fmt.Sprintf("wait for %s to finish the %s of node %s, and do not reopen the node", hold.Name, hold.Purpose, name)
	switch {
	case hold.Budget != "":
		summary += "; PodDisruptionBudget " + hold.Budget + " blocks the drain, so add a node for its pods, or relax it"
	case !hold.Purpose.EndsByItself():
		summary += "; add a node if the pods cannot wait"
	}
	c := decide(summary).after("see the conditions and Events of node "+name, sh("kubectl describe node %s", name))
	c.restores = true
	return c, true
}

// reopened returns the nodes that a change uncordons or untaints.
func reopened(c fit.Change) (names []string) {
	for _, e := range c.Edits {
		if e.Kind == fit.Uncordon || e.Kind == fit.RemoveTaint {
			names = append(names, e.Object.Name)
		}
	}
	return names
}

// isLeaving reports whether a node is failing or being removed.
func isLeaving(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key != corev1.TaintNodeUnschedulable && (kube.IsManagedTaint(t.Key) || kube.IsAutoscalerTaint(t.Key))
	})
}

// lastWritten returns the time of the newest entry of managedFields that has a field. It is zero if there is none.
func lastWritten(node *corev1.Node, field string) (newest time.Time) {
	for _, entry := range node.ManagedFields {
		hasField := entry.FieldsV1 != nil && bytes.Contains(entry.FieldsV1.GetRawBytes(), []byte(field))
		if hasField && entry.Time != nil && entry.Time.After(newest) {
			newest = entry.Time.Time
		}
	}
	return newest
}

// editsSameNodes reports whether two changes make the same edit on the same nodes.
func (c Change) editsSameNodes(other Change) bool {
	reopens := slices.Contains([]fit.ChangeKind{fit.Uncordon, fit.RemoveTaint, fit.AddLabel}, c.Edits[0].Kind)
	return reopens && len(c.repair) > 0 && reflect.DeepEqual(c.repair, other.repair)
}
