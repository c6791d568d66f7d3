package pending

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
)

const (
	// maxChanges is how many ways a group is given. What comes behind them helps less or hurts more.
	maxChanges = 5
	// maxAlike is how many changes of one sort a group is given, such as a taint taken off one node or another.
	maxAlike = 2
)

// A merit orders the changes that the model has proved. Within one, the smallest comes first.
type merit int

const (
	restores merit = iota // undoes what closed a node that is meant for the pod
	moves                 // evicts pods that fit on other nodes
	plain
	narrow      // helps one of several workloads
	partial     // leaves pods Pending
	doubtful    // takes from the pod or from others what they probably need
	overreaches // takes it from all pods of a DaemonSet, or reopens a node that was closed on purpose
	strays      // brings the pod to nodes that are not meant for it
	trespasses  // or to the control plane
	useless
)

// proved returns the model's changes for a group, in the order in which an operator would try them.
func (g *grouper) proved(x *Group, s subject) (out []Change) {
	x.grouper = g
	ways := g.model.WaysFor(s.pod, replicas(*x))
	if len(ways.Changes) == 0 && ways.None != "" {
		x.Evidence = append(x.Evidence, "no change is proposed: "+ways.None)
	}
	type rated struct {
		fit.Change
		merit merit
	}
	var all []rated
	for _, c := range ways.Changes {
		all = append(all, rated{c, g.merit(*x, s, c)})
	}
	slices.SortStableFunc(all, func(a, b rated) int { return cmp.Compare(a.merit, b.merit) })
	editor := g.nodeEditor()
	closed, isClosed := g.bestClosure(func(c closure) bool { return c.frees(x.workload()) })
	out = g.restoreLabels(*x, ways.Changes)
	if isClosed {
		out = append(out, editor.takeBack(closed))
	}
	sorts := map[string]int{}
	var waits []Change
	for _, r := range all {
		c, m := r.Change, r.merit
		var sort []string
		for _, e := range c.Edits {
			sort = append(sort, string(e.Kind)+e.Of+e.Resource)
		}
		key := strings.Join(sort, " ")
		if wait, isHeld := editor.await(reopened(c)); isHeld {
			isOther := func(e fit.Edit) bool { // a node needs mending while it reboots
				return !reopens(e) && e.Kind != fit.MendNode
			}
			if !slices.ContainsFunc(c.Edits, isOther) && x.isCandidate(c.Node) {
				waits = append(waits, wait)
			}
			continue
		}
		if len(out) > 0 && out[0].includes(c) {
			continue
		}
		if sorts[key]++; sorts[key] > maxAlike || m == useless {
			continue
		}
		s.keptClosed = g.keptClosed(*x, c)
		change := g.change(s, c)
		if slices.ContainsFunc(c.Edits, func(e fit.Edit) bool { return e.Kind == fit.AddLabel && !g.hadLabels(s, e) }) {
			var isOffered bool
			if change, isOffered = labelAnyNode(c); !isOffered {
				continue
			}
			sorts[key] = maxAlike
		}
		change.restores, change.keepsRollout = m == restores, m == moves
		change.astray, change.weak = m >= strays, m >= doubtful || change.guarded || !s.templated() && c.Harm == fit.PodOnly
		change.sacrifice = m != restores && slices.ContainsFunc(c.Edits, func(e fit.Edit) bool { return g.sacrifices(*x, s, e) })
		if m >= doubtful {
			change.Cost.Confined = false
		}
		if i := slices.IndexFunc(c.Edits, x.starves); i >= 0 {
			change = change.unless(needsMore).givingUp(s.lostReservation(c.Edits[i].Resource))
		}
		for _, e := range c.Edits {
			if e.Moves {
				change = change.givingUp(g.lostByMoving(g.residents(*x, e.Pods)))
			}
		}
		if m == restores && slices.ContainsFunc(c.Edits, opensControlPlane) {
			change.Unless = ""
			change = change.when("the cluster is meant to have no workers")
		}
		if m == trespasses {
			change.Waits = strings.TrimPrefix(change.Waits+"; these nodes are meant for the control plane", "; ")
		}
		out = append(out, change)
	}
	// The pods fit once the node is back, which is no reason to change their workload.
	if len(waits) > 0 && (len(out) == 0 || !out[0].restores) {
		return waits[:1]
	}
	// A new node comes before any loss of a guarantee.
	first, added := slices.IndexFunc(out, func(c Change) bool { return c.sacrifice }), slices.IndexFunc(out, Change.addsNode)
	if first >= 0 && added > first {
		node := out[added]
		out = slices.Insert(slices.Delete(out, added, added+1), first, node)
	}
	return out[:min(len(out), maxChanges)]
}

// includes reports whether a change makes all the edits of nodes that one of the model's does.
func (c Change) includes(other fit.Change) bool {
	return c.restores && !slices.ContainsFunc(other.Edits, func(e fit.Edit) bool {
		return !slices.ContainsFunc(c.Edits, func(own fit.Edit) bool { return reflect.DeepEqual(own, e) })
	})
}

func (c Change) addsNode() bool {
	return !c.sacrifice && c.Edits[len(c.Edits)-1].Kind == fit.AddNode
}

// sacrifices reports whether an edit gives up a guarantee that somebody meant to have.
func (g *grouper) sacrifices(x Group, s subject, e fit.Edit) bool {
	switch {
	case e.Kind == fit.Tolerate && x.onEveryWorker(e.Taint.Key): // there is no other place for the pod
		return false
	case e.Kind == fit.Tolerate: // unless the pod selects those nodes
		isUntainted := func(n fit.Group) bool {
			return !slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Taint != nil })
		}
		return !selectsNodes(s.pod) || slices.ContainsFunc(x.near, isUntainted)
	case e.TaintsPolicy != "": // unless only the control plane ceases to count
		return slices.ContainsFunc(x.Verdict.Groups, func(n fit.Group) bool {
			return standingOf(n) != controlPlane && slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Taint != nil })
		})
	case podedit.Is(e):
		return podedit.GivesUp(s.pod, e) != ""
	}
	return e.Kind == fit.RemoveTaint || e.Kind == fit.RelaxAffinity || e.Kind == fit.AddLabel && g.relabels(e)
}

// starves reports whether an edit takes most of a request that a node could meet.
func (g Group) starves(e fit.Edit) bool {
	return e.Kind == fit.LowerRequest && (e.To == 0 || e.To < e.From/2 && !oversized(g, e.Resource))
}

// lostReservation is what a workload gives up with most of a request.
func (s subject) lostReservation(resource string) string {
	if s.owner.Kind == "DaemonSet" {
		return "most of the " + resource + " that is reserved for the DaemonSet's pod on every node"
	}
	return "most of the " + resource + " that is reserved for each pod"
}

// replicas counts the pods that a change has to place.
func replicas(x Group) fit.Replicas {
	if !areCopies(x.pod) {
		return fit.Replicas{}
	}
	return fit.Replicas{Own: x.owners[x.workload()], All: x.Pods}
}

// areCopies reports whether a pod can stand for its replicas. It cannot if it has volumes, devices or a node of its own.
func areCopies(w pods.Waiter) bool {
	return len(w.Mounts) == 0 && !w.Claims && w.Owner.Kind != "DaemonSet"
}

func (g *grouper) merit(x Group, s subject, c fit.Change) merit {
	m := restores
	for _, e := range c.Edits {
		m = max(m, g.meritOf(x, s, e))
	}
	if len(g.keptClosed(x, c)) > 0 {
		m = max(m, overreaches)
	}
	switch added := c.Edits[len(c.Edits)-1].Kind == fit.AddNode; {
	case added:
	case len(x.near) > 0 && len(x.Verdict.Blocked) == 0 && !x.isCandidate(c.Node):
		m = max(m, strays)
	case m != restores && c.Left > 0:
		m = max(m, partial)
	case c.Harm == fit.PodOnly && len(x.owners) > 1:
		m = max(m, narrow)
	}
	return m
}

func (g *grouper) meritOf(x Group, s subject, e fit.Edit) merit {
	switch e.Kind {
	case fit.Uncordon, fit.MendNode:
		return restores
	case fit.Tolerate, fit.RemoveTaint:
		return g.taintMerit(x, s, e)
	case fit.AddLabel:
		if g.hadLabels(s, e) {
			return restores
		}
		if g.relabels(e) {
			return doubtful
		}
	case fit.LowerRequest:
		if x.starves(e) && s.owner.Kind == "DaemonSet" {
			return overreaches
		}
		if x.starves(e) {
			return doubtful
		}
	case fit.RelaxAffinity:
		if s.owner.Kind == "DaemonSet" && e.Of == "nodeAffinity" { // the controller wrote it, to name the pod's node
			return useless
		}
	case fit.AddNode:
		return doubtful
	}
	switch {
	case len(e.Pods) == 0 || e.Self:
	case g.onlySiblings(x, e.Pods): // their replacements would wait instead
		return useless
	case e.Moves:
		return moves
	case e.Kind == fit.FreeVolume, e.Kind == fit.FreeDevices: // nothing else helps, and it has no command
		return doubtful
	default:
		return useless
	}
	return plain
}

// relabels reports whether a label says something about the nodes that an edit would falsify.
func (g *grouper) relabels(e fit.Edit) bool {
	for key := range e.Labels {
		if len(g.values(key)) > 0 {
			return true
		}
	}
	return false
}

func (g *grouper) taintMerit(x Group, s subject, e fit.Edit) merit {
	home := slices.Contains(g.runsOn(s.pod), e.Object.Name)
	key, removes := e.Taint.Key, e.Kind == fit.RemoveTaint
	everywhere := x.onEveryWorker(key)
	switch {
	case key == corev1.TaintNodeUnschedulable, key == fargate:
		return useless
	case kube.IsControlPlaneTaint(key) && x.hasNoWorkers():
		return g.meritWithoutWorkers(x, e)
	case kube.IsControlPlaneTaint(key) && (removes || everywhere || !x.selectsControlPlane()):
		return trespasses
	case removes && g.isDedicated(s.pod, e.Object.Name, *e.Taint):
		return doubtful
	case removes && (home || everywhere && !reserves(key)): // a taint on every worker reserves nothing
		return restores
	case removes:
		return doubtful
	}
	return plain
}

// hasNoWorkers reports whether every node is reserved for the control plane, as after kubeadm init.
func (g Group) hasNoWorkers() bool {
	return !slices.ContainsFunc(g.Verdict.Groups, func(n fit.Group) bool { return standingOf(n) != controlPlane })
}

// meritWithoutWorkers rates a way past the control-plane taint in a cluster without workers. If workloads outside
// kube-system tolerate that taint, the pod should do the same. Otherwise the taint goes, as kubeadm's manual says.
func (g *grouper) meritWithoutWorkers(x Group, e fit.Edit) merit {
	tolerates := func(r fit.Resident) bool {
		toleratesAll := r.Tolerates("") && !isNodeAgent(r.Pod())
		return r.Pod().Namespace != metav1.NamespaceSystem && (r.Tolerates(e.Taint.Key) || toleratesAll)
	}
	isUsuallyTolerated := slices.ContainsFunc(x.Verdict.Groups, func(n fit.Group) bool {
		return slices.ContainsFunc(n.Nodes, func(node string) bool { return slices.ContainsFunc(g.model.Residents(node), tolerates) })
	})
	switch {
	case e.Kind == fit.Tolerate && isUsuallyTolerated:
		return plain
	case e.Kind == fit.RemoveTaint && !isUsuallyTolerated:
		return restores
	}
	return trespasses
}

func opensControlPlane(e fit.Edit) bool {
	return e.Kind == fit.RemoveTaint && kube.IsControlPlaneTaint(e.Taint.Key)
}

// onEveryWorker reports whether a taint keeps the pod off all nodes that are not reserved for the control plane.
func (g Group) onEveryWorker(key string) bool {
	return !slices.ContainsFunc(g.Verdict.Groups, func(n fit.Group) bool {
		return standingOf(n) != controlPlane && !slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Taint != nil && f.Taint.Key == key })
	})
}

// selectsControlPlane reports whether the pod selects no other nodes than those of the control plane.
func (g Group) selectsControlPlane() bool {
	return !slices.ContainsFunc(g.near, func(n fit.Group) bool { return standingOf(n) != controlPlane })
}

// fargate is the taint of EKS Fargate nodes, each of which is made for one pod.
const fargate = "eks.amazonaws.com/compute-type"

// reserves reports whether a taint conventionally marks a special node pool.
func reserves(key string) bool {
	return key == "CriticalAddonsOnly" || key == "dedicated" || strings.HasSuffix(key, "/gpu") || strings.Contains(key, "kubernetes.")
}

// oversized reports whether the pod would not fit on the nearest node even if that were empty.
func oversized(x Group, resource string) bool {
	return len(x.near) > 0 && slices.ContainsFunc(x.near[0].Failures, func(f fit.Failure) bool {
		return f.Resource != nil && f.Resource.Name == resource && f.Resource.Requested > f.Resource.Allocatable
	})
}
