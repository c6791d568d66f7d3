package pending

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// mostReopened is how many nodes one command names.
const mostReopened = 100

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
		return c.when("node " + name + " was not cordoned or tainted on purpose, although it seems so")
	}
	return c
}

func kubectlUntaint(taint fit.Taint, names []string) line {
	if taint.Effect == "" {
		return each("kubectl taint nodes", slices.Concat(names, []string{taint.Key + "-"}))
	}
	return each("kubectl taint node", slices.Concat(names, []string{taint.Key + ":" + taint.Effect + "-"}))
}

// unlessClosedApart adds the condition for nodes that may not have been closed together.
func (c Change) unlessClosedApart() Change {
	if c.Unless != "" {
		c.Unless += ", or "
	}
	c.Unless += "one of these nodes must stay out of service for another reason"
	return c
}

func stillPending(pods int) string {
	return "; this alone still leaves " + checks.Count(pods, "pod") + " Pending"
}

func (e nodeEditor) isHeld(node string) bool { return e.held[node].Name != "" }

// await returns the change for pods that need some nodes, if one of those is held.
func (e nodeEditor) await(names []string) (Change, bool) {
	i := slices.IndexFunc(names, e.isHeld)
	if i < 0 {
		return Change{}, false
	}
	name, hold := names[i], e.held[names[i]]
	summary := fmt.Sprintf("wait for %s to finish the %s of node %s, and leave its cordon and taints in place", hold.Name, hold.Purpose, name)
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
		if reopens(e) {
			names = append(names, e.Object.Name)
		}
	}
	return names
}

func namesOf(nodes []*corev1.Node) (names []string) {
	for _, node := range nodes {
		names = append(names, node.Name)
	}
	slices.Sort(names)
	return names
}

func nodesNamed(names []string) string {
	return plural(len(names), "node") + " " + checks.List(names, 3)
}
