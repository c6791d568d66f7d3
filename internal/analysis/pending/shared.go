package pending

import (
	"cmp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/model/order"
)

// A victim stands for the pods of one revision of a workload that the scheduler rejects alike.
type victim struct {
	Workload
	waiter   pods.Waiter // the one that has waited longest
	pod      *corev1.Pod // nil without the model
	replicas int
}

// beganAfter reports whether the victim began to wait at some time or later.
func (v victim) beganAfter(at time.Time) bool { return !v.waiter.Since.Before(at) }

// findVictims returns them in the order of their workloads' names.
func (g *grouper) findVictims() (all []victim) {
	type key struct {
		Workload
		revision, reason string
		wave             int
	}
	index := map[key]int{}
	for _, w := range g.in.Waiters.Pods {
		if w.Deleting || (w.Cause != pods.Unschedulable && w.Cause != pods.Unclaimed) {
			continue
		}
		k := key{workloadOf(w.Namespace, w.Name, w.Owner), revisionIn(w.Labels), w.Key, w.Wave}
		i, isKnown := index[k]
		if !isKnown {
			i, index[k] = len(all), len(all)
			all = append(all, victim{Workload: k.Workload})
		}
		v := &all[i]
		if v.replicas++; !isKnown || w.Since.Before(v.waiter.Since) {
			v.waiter, v.pod = w, g.pods[w.ID()]
		}
	}
	slices.SortStableFunc(all, func(a, b victim) int {
		return cmp.Or(strings.Compare(a.String(), b.String()), b.waiter.Since.Compare(a.waiter.Since))
	})
	return all
}

func revisionIn(labels map[string]string) string {
	return cmp.Or(labels[appsv1.DefaultDeploymentUniqueLabelKey], labels[appsv1.ControllerRevisionHashLabelKey])
}

// A proof is what the model shows of some edits of nodes. It tries each victim by itself.
type proof struct {
	freed []Workload
	// nodes are those on which the freed pods then fit, and left counts their replicas that still do not.
	nodes []string
	left  int
}

func (p proof) frees(w Workload) bool { return slices.Contains(p.freed, w) }

// prove tries some edits of nodes for the victims that count.
func (g *grouper) prove(edits []fit.Edit, counts func(victim) bool) (p proof) {
	if g.model == nil {
		return p
	}
	after := g.model.After(edits)
	for _, v := range g.victims() {
		if v.pod == nil || !counts(v) || g.model.Judge(v.pod).State != fit.Unschedulable {
			continue
		}
		verdict := after.Judge(v.pod)
		if verdict.State != fit.Fits {
			continue
		}
		if !p.frees(v.Workload) {
			p.freed = append(p.freed, v.Workload)
		}
		p.nodes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.nodes, verdict.Fits))))
		if wanted := min(v.replicas, mostSimulated); areCopies(v.waiter) {
			p.left += wanted - after.Places(v.pod, wanted)
		}
	}
	return p
}

// restoring completes a change that gives nodes back to the pods.
func (c Change) restoring(edits []fit.Edit, p proof) Change {
	c.Edits, c.Harm, c.restores = edits, fit.Others, true
	c.Node, c.Nodes, c.Left, c.frees = cmp.Or(p.nodes...), len(p.nodes), p.left, p.freed
	return c
}

// freedClause continues the summary of a change with the workloads that it frees.
func (c Change) freedClause() string {
	if len(c.frees) == 0 {
		return ""
	}
	var names []string
	for _, w := range c.frees {
		names = append(names, w.String())
	}
	slices.Sort(names)
	subject := "; this frees "
	if len(c.further) > 0 {
		subject = "; together, these steps free "
	}
	if c.Left > 0 {
		return subject + checks.List(names, 2) + ", apart from " + checks.Count(c.Left, "pod")
	}
	return subject + checks.List(names, 2)
}

// These bound the workloads for which one repair is worked out. A new policy often rejects all those of a namespace.
const (
	mostScheduled = 8
	mostAdmitted  = 20
)

// Repair returns the group whose first change is the best repair for all workloads that wait like an example.
// Which of their pods is the example does not matter. advise completes the changes of one workload.
func (t Table) Repair(example Group, advise func(Group) Group) Group {
	switch {
	case example.refused != nil:
		return choose(t.rejectedLike(example), advise)
	case example.Failing():
		return choose(t.failingLike(example), advise)
	case slices.Contains(example.Reasons, pods.Volume):
		return t.grouper.coverClaims(advise(example))
	case example.displacer != nil, example.pod.Cause != pods.Unschedulable, slices.Contains(example.Reasons, pods.Claim),
		example.Turn != Unschedulable && !example.fitsNow:
		return advise(example) // its change edits no workload, or the scheduler's message does not say which pods share it
	}
	victims := t.grouper.victimsLike(example)
	if example.Turn == Unschedulable && areAllClosed(example.pod.Said.Reasons) {
		if group, isDecided := t.repairOutage(victims, advise); isDecided {
			return group
		}
	}
	var groups []Group
	for _, x := range withoutBystanders(victims) {
		if len(groups) < mostScheduled {
			group, _ := t.Advise(x.pod.ID())
			groups = append(groups, group)
		}
	}
	return choose(groups, advise)
}

func areAllClosed(reasons []pods.Reason) bool {
	return len(reasons) > 0 && !slices.ContainsFunc(reasons, func(r pods.Reason) bool { return !r.Kind.ClosesNode() })
}

// victimsLike explains one pod for each victim that has the example's message from the scheduler. The example is among them.
func (g *grouper) victimsLike(example Group) (all []Group) {
	own, hasExample := example.pod, false
	for _, v := range g.victims() {
		w := v.waiter
		if w.Key != own.Key || w.Cohort != own.Cohort || w.Wave != own.Wave {
			continue
		}
		if v.Workload == example.workload() && revisionIn(w.Labels) == revisionIn(own.Labels) {
			w, hasExample = own, true
		}
		if x := g.of(w); x.Turn == example.Turn && x.displacer == nil {
			x.pod, x.Oldest = w, g.ageOf(w)
			all = append(all, x)
		}
	}
	if !hasExample {
		all = append(all, example)
	}
	return all
}

// repairOutage is for victims that find every node closed. The scheduler says the same of a pod that never fitted.
// It does not decide if the victims' own changes are to be compared.
func (t Table) repairOutage(victims []Group, advise func(Group) Group) (group Group, isDecided bool) {
	g := t.grouper
	helps := func(c closure, x Group) bool {
		return c.frees(x.workload()) || c.stopsAllPods && !c.parts[0].isLongBefore(x.Since)
	}
	best, found := g.bestClosure(func(c closure) bool {
		return slices.ContainsFunc(victims, func(x Group) bool { return helps(c, x) })
	})
	if !found {
		closed := lastClosed(workersAmong(g.nodeEditor().nodes))
		isVictim := func(x Group) bool {
			return !x.hasOwnObstacle() || x.Since.IsZero() || closed.Sub(x.Since) <= time.Second
		}
		return Group{}, !slices.ContainsFunc(victims, isVictim)
	}
	change := g.nodeEditor().takeBack(best).settled()
	mayRun := func(x Group) bool { return best.frees(x.workload()) || x.Verdict == nil }
	if i := slices.IndexFunc(victims, mayRun); i >= 0 {
		group, _ = t.Advise(victims[i].pod.ID())
		group = advise(group)
	}
	isOtherClosure := func(c Change) bool { return c.restores && slices.ContainsFunc(c.Edits, reopens) }
	group.Changes = slices.Insert(slices.DeleteFunc(slices.Clone(group.Changes), isOtherClosure), 0, change)
	return group, true
}

// hasOwnObstacle reports whether more than a cordon or a taint keeps the example off each of its candidate nodes.
func (g Group) hasOwnObstacle() bool {
	isOther := func(f fit.Failure) bool { return f.Taint == nil && f.Plugin != fit.NodeUnschedulable }
	return len(g.near) > 0 && !slices.ContainsFunc(g.near, func(n fit.Group) bool { return !slices.ContainsFunc(n.Failures, isOther) })
}

// withoutBystanders leaves out the victims that wait for a reason of their own: they have more obstacles than another,
// or have waited for far longer.
func withoutBystanders(victims []Group) []Group {
	fewest := slices.MinFunc(victims, func(a, b Group) int { return a.CountObstacles() - b.CountObstacles() }).CountObstacles()
	victims = slices.DeleteFunc(victims, func(x Group) bool { return fewest > 0 && x.CountObstacles() > fewest })
	newest := slices.MinFunc(victims, func(a, b Group) int { return cmp.Compare(a.Oldest, b.Oldest) }).Oldest
	return slices.DeleteFunc(victims, func(x Group) bool { return controllers.IsChronicBeside(x.Oldest.Duration(), newest.Duration()) })
}

// rejectedLike returns a group for each workload that is rejected by the same rule as the example.
func (t Table) rejectedLike(example Group) (groups []Group) {
	all := slices.SortedFunc(slices.Values(example.alike), func(a, b refusal) int {
		return cmp.Or(strings.Compare(a.subject().workload().String(), b.subject().workload().String()), b.last.Compare(a.last))
	})
	for _, r := range all {
		isListed := func(x Group) bool { return x.workload() == r.subject().workload() }
		if r.subject().workload() == example.workload() {
			r = *example.refused
		}
		if len(groups) < mostAdmitted && !slices.ContainsFunc(groups, isListed) {
			group, _ := t.Rejected(r.ID())
			groups = append(groups, group)
		}
	}
	return groups
}

// failingLike returns the example, and then a group for each other workload of its namespace whose pods fail to start for the
// same reason. The kubelet has the same words for another team's mistake.
func (t Table) failingLike(example Group) []Group {
	all := []Group{example}
	for _, w := range t.grouper.waitersBy(pods.Starting) {
		isListed := func(x Group) bool { return x.workload() == workloadOf(w.Namespace, w.Name, w.Owner) }
		isNear := w.Namespace == example.pod.Namespace && w.Owner.Kind != "Node"
		if len(all) < mostScheduled && isNear && !slices.ContainsFunc(all, isListed) && t.grouper.of(w).key == example.key {
			group, _ := t.Advise(w.ID())
			all = append(all, group)
		}
	}
	isChronic := func(x Group) bool { return controllers.IsChronicBeside(x.Oldest.Duration(), example.Oldest.Duration()) }
	return slices.DeleteFunc(all, isChronic)
}

// waitersBy returns the pods that wait for one cause, in the order of their names.
func (g *grouper) waitersBy(cause pods.Cause) []pods.Waiter {
	all := slices.DeleteFunc(slices.Clone(g.in.Waiters.Pods), func(w pods.Waiter) bool { return w.Deleting || w.Cause != cause })
	slices.SortFunc(all, func(a, b pods.Waiter) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// choose ranks the first changes of some workloads by how many of them need that sort of change. It returns the group
// with the best one. If that edits only its own workload, it is repeated for the others that need it.
// If a rollout is known to have blocked a workload, changes without such evidence are left out, however many need them.
func choose(groups []Group, advise func(Group) Group) Group {
	var candidates [][]Group
	for _, x := range groups {
		x = advise(x)
		i := slices.IndexFunc(candidates, func(c []Group) bool { return c[0].needsSameAs(x) })
		if i < 0 {
			i, candidates = len(candidates), append(candidates, nil)
		}
		if !slices.ContainsFunc(candidates[i], func(other Group) bool { return other.workload() == x.workload() }) {
			candidates[i] = append(candidates[i], x)
		}
	}
	blamesRollout := func(c []Group) bool { return slices.ContainsFunc(c, Group.blamesRollout) }
	if slices.ContainsFunc(candidates, blamesRollout) {
		candidates = slices.DeleteFunc(candidates, func(c []Group) bool { return !blamesRollout(c) && !c[0].firstChange().restores })
	}
	best := slices.MinFunc(candidates, func(a, b []Group) int {
		x, y := a[0].firstChange(), b[0].firstChange()
		return cmp.Or(
			len(b)-len(a),
			order.TrueFirst(x.restores, y.restores),
			order.TrueFirst(x.hasOnlyActions(), y.hasOnlyActions()),
			order.TrueFirst(!x.editsPolicy, !y.editsPolicy),
			b[0].Since.Compare(a[0].Since),
		)
	})
	return joined(best)
}

func (g Group) blamesRollout() bool {
	return slices.ContainsFunc(g.Changes, func(c Change) bool { return c.undoesRollout })
}

func (g Group) firstChange() Change {
	if len(g.Changes) == 0 {
		return Change{}
	}
	return g.Changes[0]
}

// needsSameAs reports whether two workloads have the same obstacle, and the same sort of first change.
func (g Group) needsSameAs(other Group) bool {
	a, b := g.firstChange(), other.firstChange()
	isSameKind := func(a, b fit.Edit) bool { return a.Kind == b.Kind }
	return g.key == other.key && slices.EqualFunc(a.Edits, b.Edits, isSameKind) && a.editsOnlyItsWorkload() == b.editsOnlyItsWorkload() &&
		a.keepsRollout == b.keepsRollout && a.rollsInPlace == b.rollsInPlace && a.editsPolicy == b.editsPolicy && a.undoesRollout == b.undoesRollout
}

func (c Change) editsOnlyItsWorkload() bool {
	return c.hasOnlyActions() && (c.complies || c.rollsInPlace || c.Harm == fit.PodOnly)
}

// joined returns one of some groups, with a first change that makes theirs too.
func joined(groups []Group) Group {
	// To stop the only replica of a workload is a decision of its own.
	stopsOnlyReplica := func(x Group) bool { return x.firstChange().rollsInPlace && x.firstChange().Unless != "" }
	if others := slices.DeleteFunc(slices.Clone(groups), stopsOnlyReplica); len(others) > 0 {
		groups = others
	}
	lead := groups[0]
	if len(groups) == 1 || !lead.firstChange().editsOnlyItsWorkload() || stopsOnlyReplica(lead) {
		return lead
	}
	lead.Changes = slices.Clone(lead.Changes)
	change := &lead.Changes[0]
	for i, x := range groups {
		own := x.firstChange()
		if own.Left == 0 && !own.leavesObstacle {
			change.frees = append(change.frees, x.workload())
		}
		if i > 0 {
			change.further = append(change.further, own)
		}
	}
	return lead
}

// workload returns that of the example.
func (g Group) workload() Workload {
	if g.refused != nil {
		return g.refused.subject().workload()
	}
	return workloadOf(g.pod.Namespace, g.pod.Name, g.pod.Owner)
}
