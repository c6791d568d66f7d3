package pending

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/model/order"
)

const (
	// mostClosures bounds the simulation. A large cluster has many nodes that were closed one by one.
	mostClosures = 10
	// sameIncident is the time within which two closures may belong to the same incident (heuristic).
	sameIncident = time.Hour
)

// A closure is what one repair takes back: an operation, alone or with the taints that came with it.
type closure struct {
	parts []operation
	proof
	// stopsAllPods says that it was the last to close workers, and has left none for an ordinary pod.
	stopsAllPods bool
	// isOvertaken says that it yields to a later closure, after which pods began to wait.
	isOvertaken bool
}

func (c closure) at() time.Time { return c.parts[0].at }

func (c closure) undo() (edits []fit.Edit) {
	for _, o := range c.parts {
		edits = append(edits, o.undo()...)
	}
	return edits
}

func (c closure) isUndoneBy(e fit.Edit) bool {
	return slices.ContainsFunc(c.parts, func(o operation) bool { return o.isUndoneBy(e) })
}

// on returns the closure of only some nodes.
func (c closure) on(names []string) closure {
	all := c.parts
	c.parts = nil
	for _, o := range all {
		o.nodes = slices.DeleteFunc(slices.Clone(o.nodes), func(name string) bool { return !slices.Contains(names, name) })
		if o.nodes = o.nodes[:min(len(o.nodes), mostReopened)]; len(o.nodes) > 0 {
			c.parts = append(c.parts, o)
		}
	}
	return c
}

// findClosures returns those that hold pods up, the best one to take back first.
func (g *grouper) findClosures() (found []closure) {
	for _, c := range g.possibleClosures(g.reservesNodes) {
		c.isOvertaken = len(g.overtakenFor(c.parts[0])) > 0
		workers := c.on(namesOf(workersAmong(g.nodeEditor().nodes)))
		if !c.isOvertaken && len(workers.parts) > 0 && g.stopsAllPods(workers) {
			c, c.stopsAllPods = workers, true
		}
		c.proof = g.prove(c.undo(), func(v victim) bool { return g.mayReopenFor(v, c, found) })
		if !c.stopsAllPods {
			c = c.on(c.nodes)
		}
		if len(c.parts) > 0 {
			found = append(found, c)
		}
	}
	if len(found) == 0 {
		return nil
	}
	latest := found[0].at()
	isRecent := func(c closure) bool { return latest.Sub(c.at()) <= sameIncident }
	// What was done to one node is more likely meant for that node. A taint is more likely than a cordon to mark a fault.
	slices.SortStableFunc(found, func(a, b closure) int {
		return cmp.Or(
			order.TrueFirst(isRecent(a), isRecent(b)),
			order.TrueFirst(!a.isOvertaken, !b.isOvertaken),
			len(b.freed)-len(a.freed),
			len(b.parts[0].nodes)-len(a.parts[0].nodes),
			order.TrueFirst(a.parts[0].isCordon(), b.parts[0].isCordon()),
			order.TrueFirst(a.stopsAllPods, b.stopsAllPods),
		)
	})
	return found
}

// findBlockers returns the closures to which an earlier operation yields, whether or not a plan may take them back.
// The proof of each has only the victims that began to wait after it.
func (g *grouper) findBlockers() (found []closure) {
	for _, c := range g.possibleClosures(marksPool) {
		if slices.ContainsFunc(g.operations(), func(o operation) bool { return o.yieldsTo(c.parts[0]) }) {
			c.proof = g.prove(c.undo(), func(v victim) bool { return v.beganAfter(c.at()) })
			found = append(found, c)
		}
	}
	return found
}

// overtakenFor returns the workloads that were blocked by a later closure than an operation.
func (g *grouper) overtakenFor(o operation) (blocked []Workload) {
	isSame := func(part operation) bool { return part.taint == o.taint && part.at.Equal(o.at) }
	for _, c := range g.blockers() {
		if o.yieldsTo(c.parts[0]) && !slices.ContainsFunc(c.parts, isSame) {
			blocked = append(blocked, c.freed...)
		}
	}
	return blocked
}

// isDeliberate reports whether an operation was probably made on purpose, because a workload began to wait long after it,
// or only after a later one.
func (g *grouper) isDeliberate(o operation, w Workload, since time.Time) bool {
	return o.isLongBefore(since) || slices.Contains(g.overtakenFor(o), w)
}

// possibleClosures returns the latest first. A taint that is left out is the first part of none.
func (g *grouper) possibleClosures(isLeftOut func(key string) bool) (all []closure) {
	for _, o := range g.operations() {
		if !o.isCordon() && isLeftOut(o.taint.Key) || len(all) >= mostClosures {
			continue
		}
		parts := []operation{o}
		all = append(all, closure{parts: parts})
		isElsewhere := func(node string) bool { return !slices.Contains(o.nodes, node) }
		for _, other := range g.operations() {
			cameWith := other.taint != o.taint && o.at.Sub(other.at).Abs() <= closedTogether
			if cameWith && g.sweeps()[other.taint.Key] && !slices.ContainsFunc(other.nodes, isElsewhere) {
				parts = append(slices.Clip(parts), other)
			}
		}
		if len(parts) > 1 {
			all = append(all, closure{parts: parts})
		}
	}
	return all
}

// mayReopenFor reports whether a closure may be taken back for a victim, given the later closures.
func (g *grouper) mayReopenFor(v victim, c closure, later []closure) bool {
	o := c.parts[0]
	isEnough := func(other closure) bool {
		return other.parts[0].taint == o.taint && other.at().After(o.at) && other.frees(v.Workload)
	}
	if g.isDeliberate(o, v.Workload, v.waiter.Since) || slices.ContainsFunc(later, isEnough) {
		return false
	}
	runsThere := func(node string) bool { return slices.Contains(o.nodes, node) && !g.isDedicated(v.pod, node, o.taint) }
	return o.isCordon() || g.sweeps()[o.taint.Key] || slices.ContainsFunc(g.runsOn(v.pod), runsThere)
}

// stopsAllPods needs no model, so it also judges a cluster of which only the nodes are known.
func (g *grouper) stopsAllPods(c closure) bool {
	if first := c.parts[0]; !first.isCordon() && !g.sweeps()[first.taint.Key] {
		return false
	}
	workers := workersAmong(g.nodeEditor().nodes)
	isOpen := func(node *corev1.Node, lifted []operation) bool {
		isLifted := func(key string) bool {
			return slices.ContainsFunc(lifted, func(o operation) bool { return o.taint.Key == key && slices.Contains(o.nodes, node.Name) })
		}
		closes := func(key string) bool { // ordinary pods tolerate what reserves every worker
			lacksIt := func(other *corev1.Node) bool { return !slices.Contains(closingTaints(other), key) }
			return !isLifted(key) && (!g.reservesNodes(key) || slices.ContainsFunc(workers, lacksIt))
		}
		return !isLeaving(node) && (!node.Spec.Unschedulable || isLifted("")) && !slices.ContainsFunc(closingTaints(node), closes)
	}
	hasOpen := func(lifted []operation) bool {
		return slices.ContainsFunc(workers, func(node *corev1.Node) bool { return isOpen(node, lifted) })
	}
	isLast := lastClosed(slices.DeleteFunc(slices.Clone(workers), isPool)).Sub(c.at()) <= closedTogether
	return isLast && !hasOpen(nil) && hasOpen(c.parts)
}

// bestClosure returns the first that matches.
func (g *grouper) bestClosure(matches func(closure) bool) (closure, bool) {
	if i := slices.IndexFunc(g.closures(), matches); i >= 0 {
		return g.closures()[i], true
	}
	return closure{}, false
}

// takeBack returns the change that reopens the nodes of a closure.
func (e nodeEditor) takeBack(c closure) Change {
	var parts []Change
	for _, o := range c.parts {
		part := e.uncordon("uncordon "+nodesNamed(o.nodes), o.nodes...)
		if !o.isCordon() {
			part = e.untaint("remove taint "+o.taint.Key+" from "+nodesNamed(o.nodes), o.taint, o.nodes...).unless(meantToRepel)
		}
		if o.at.IsZero() && len(o.nodes) > 1 {
			part = part.unlessClosedApart()
		}
		parts = append(parts, part)
	}
	change := parts[0]
	change.further = parts[1:]
	return change.restoring(c.undo(), c.proof)
}

// keptClosed returns the nodes that one of the model's changes reopens, although they were probably closed on purpose.
func (g *grouper) keptClosed(x Group, c fit.Change) (names []string) {
	best, hasBest := g.bestClosure(func(c closure) bool { return c.frees(x.workload()) })
	all := g.operations()
	for _, e := range c.Edits {
		if !reopens(e) {
			continue
		}
		i := slices.IndexFunc(all, func(o operation) bool { return o.isUndoneBy(e) })
		isLater := func(o operation) bool { return o.taint == all[i].taint && slices.ContainsFunc(o.nodes, x.isCandidate) }
		if i < 0 || g.isDeliberate(all[i], x.workload(), x.Since) || slices.ContainsFunc(all[:i], isLater) || (hasBest && !best.isUndoneBy(e)) {
			names = append(names, e.Object.Name)
		}
	}
	return names
}

func reopens(e fit.Edit) bool { return e.Kind == fit.Uncordon || e.Kind == fit.RemoveTaint }
