package pending

import (
	"bytes"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

const (
	// closedTogether is the time within which nodes count as closed by the same operation (heuristic).
	closedTogether = 10 * time.Minute
	// closedLongAgo is how long before the pods began to wait a node must have been closed for that to count as deliberate (heuristic).
	closedLongAgo = 24 * time.Hour

	// The fields that close a node, as managedFields names them.
	cordonField = "f:unschedulable"
	taintsField = "f:taints"
)

// An operation has put a cordon, or one taint, on some nodes at about the same time.
type operation struct {
	taint fit.Taint // zero for a cordon
	nodes []string  // sorted
	at    time.Time // zero if unknown
}

func (o operation) isCordon() bool { return o.taint == fit.Taint{} }

// isLongBefore reports whether the nodes were closed so long before a pod began to wait that they are meant to be.
func (o operation) isLongBefore(since time.Time) bool {
	return !o.at.IsZero() && since.Sub(o.at) > closedLongAgo
}

// yieldsTo reports whether another operation is later, and the likelier cause of what both could explain.
// Within one incident, an operation on several nodes yields only to one on more nodes.
func (o operation) yieldsTo(other operation) bool {
	isNarrower := len(o.nodes) == 1 || len(o.nodes) < len(other.nodes)
	return !o.at.IsZero() && other.at.After(o.at) && (isNarrower || other.at.Sub(o.at) > sameIncident)
}

// undo returns the edits that take the operation back.
func (o operation) undo() (edits []fit.Edit) {
	for _, name := range o.nodes {
		e := fit.Edit{Kind: fit.Uncordon, Object: fit.Ref{Kind: fit.Nodes, Name: name}}
		if !o.isCordon() {
			e.Kind, e.Taint = fit.RemoveTaint, &o.taint
		}
		edits = append(edits, e)
	}
	return edits
}

// isUndoneBy reports whether an edit takes the operation back on one of its nodes.
func (o operation) isUndoneBy(e fit.Edit) bool {
	isSame := e.Kind == fit.Uncordon && o.isCordon() || e.Kind == fit.RemoveTaint && *e.Taint == o.taint
	return isSame && slices.Contains(o.nodes, e.Object.Name)
}

// findOperations returns those that have closed nodes, the latest first. It leaves out the nodes that must stay closed.
func (g *grouper) findOperations() (all []operation) {
	var single []operation
	editor := g.nodeEditor()
	for _, node := range editor.nodes {
		if editor.isHeld(node.Name) || isLeaving(node) {
			continue
		}
		if node.Spec.Unschedulable && !g.isQuarantined(node) {
			single = append(single, operation{nodes: []string{node.Name}, at: lastWritten(node, cordonField)})
		}
		for _, t := range node.Spec.Taints {
			if t.Key != corev1.TaintNodeUnschedulable && t.Effect != corev1.TaintEffectPreferNoSchedule {
				single = append(single, tainting(node, t))
			}
		}
	}
	slices.SortStableFunc(single, func(a, b operation) int { return strings.Compare(a.nodes[0], b.nodes[0]) })
	slices.SortStableFunc(single, func(a, b operation) int { return b.at.Compare(a.at) })
	latest := map[fit.Taint]int{}
	for _, o := range single {
		if i, isKnown := latest[o.taint]; isKnown && all[i].at.Sub(o.at) <= closedTogether {
			all[i].nodes = append(all[i].nodes, o.nodes...)
			continue
		}
		latest[o.taint] = len(all)
		all = append(all, o)
	}
	for _, o := range all {
		slices.Sort(o.nodes)
	}
	return all
}

// tainting returns the operation that has put a taint on one node.
func tainting(node *corev1.Node, t corev1.Taint) operation {
	return operation{fit.Taint{Key: t.Key, Value: t.Value, Effect: string(t.Effect)}, []string{node.Name}, lastWritten(node, taintsField)}
}

// isQuarantined reports whether a cordoned node also has a taint of its own, which may mark a fault.
func (g *grouper) isQuarantined(node *corev1.Node) bool {
	isOwn := func(key string) bool { return !g.reservesNodes(key) && !g.sweeps()[key] }
	return !isPool(node) && slices.ContainsFunc(closingTaints(node), isOwn)
}

// reservesNodes reports whether a taint is named like that of a pool, or a workload tolerates it by name.
func (g *grouper) reservesNodes(key string) bool {
	return marksPool(key) || g.tolerated()[key]
}

func marksPool(key string) bool { return reserves(key) || key == fargate }

// findSweeps returns the keys of the taints that were put on all workers, apart from pools and nodes that are out of
// service. Such a taint reserves no node, and marks no fault. A held node will be back, so it is not out of service.
func (g *grouper) findSweeps() map[string]bool {
	workers := workersAmong(g.nodeEditor().nodes)
	tainted := map[string][]*corev1.Node{}
	for _, node := range workers {
		for _, key := range closingTaints(node) {
			tainted[key] = append(tainted[key], node)
		}
	}
	sweeps := map[string]bool{}
	for key, nodes := range tainted {
		isAutomatic := kube.IsManagedTaint(key) || kube.IsAutoscalerTaint(key)
		sweeps[key] = !isAutomatic && !g.reservesNodes(key) && g.isSweep(key, nodes, workers)
	}
	return sweeps
}

func (g *grouper) isSweep(key string, tainted, workers []*corev1.Node) bool {
	areAllCordoned := !slices.ContainsFunc(tainted, func(node *corev1.Node) bool { return !node.Spec.Unschedulable })
	at, spared := lastClosed(tainted), 0
	var lastCordon time.Time
	for _, node := range workers {
		if isPool(node) || slices.Contains(closingTaints(node), key) {
			continue
		}
		cordoned := lastWritten(node, cordonField)
		wasCordonedBefore := !cordoned.IsZero() && at.Sub(cordoned) > closedTogether
		if !node.Spec.Unschedulable || g.nodeEditor().isHeld(node.Name) || (areAllCordoned && !wasCordonedBefore) {
			return false
		}
		if spared++; cordoned.After(lastCordon) {
			lastCordon = cordoned
		}
	}
	return len(tainted) >= min(2, spared) && !g.waitsOnlySince(lastCordon, key, tainted)
}

// waitsOnlySince reports whether a cordon came after a taint, and most victims of that taint began to wait only then.
// Until then they had other nodes.
func (g *grouper) waitsOnlySince(cordoned time.Time, key string, tainted []*corev1.Node) bool {
	at := lastClosed(tainted)
	if at.IsZero() || !cordoned.After(at) {
		return false
	}
	var untaint []fit.Edit
	for _, node := range tainted {
		for _, t := range node.Spec.Taints {
			if t.Key == key {
				untaint = append(untaint, tainting(node, t).undo()...)
			}
		}
	}
	freed := g.prove(untaint, func(victim) bool { return true })
	var before, after int
	for _, v := range g.victims() {
		switch {
		case v.pod != nil && !freed.frees(v.Workload):
		case v.beganAfter(cordoned):
			after++
		case v.beganAfter(at):
			before++
		}
	}
	return after > before
}

// lastClosed returns when the last of some nodes was cordoned or tainted. It is zero if that is unknown.
func lastClosed(nodes []*corev1.Node) (last time.Time) {
	for _, node := range nodes {
		if at := lastWritten(node, cordonField); node.Spec.Unschedulable && at.After(last) {
			last = at
		}
		if at := lastWritten(node, taintsField); len(closingTaints(node)) > 0 && at.After(last) {
			last = at
		}
	}
	return last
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

// closingTaints returns the keys of the taints that keep pods off a node, other than those of a cordon and of the control plane.
func closingTaints(node *corev1.Node) (keys []string) {
	for _, t := range node.Spec.Taints {
		isOrdinary := t.Key != corev1.TaintNodeUnschedulable && !kube.IsControlPlaneTaint(t.Key)
		if isOrdinary && t.Effect != corev1.TaintEffectPreferNoSchedule && !slices.Contains(keys, t.Key) {
			keys = append(keys, t.Key)
		}
	}
	return keys
}

func isPool(node *corev1.Node) bool {
	return !isLeaving(node) && slices.ContainsFunc(closingTaints(node), marksPool)
}

// isLeaving reports whether a node is failing or being removed.
func isLeaving(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key != corev1.TaintNodeUnschedulable && (kube.IsManagedTaint(t.Key) || kube.IsAutoscalerTaint(t.Key))
	})
}
