package trace

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// Table advises every group.
func (t *Tracer) Table(table *pending.Table) {
	for i := range table.Groups {
		table.Groups[i] = t.Advise(table.Groups[i])
	}
}

// Advise sets a group's origins. It puts first the change that addresses one, and
// withdraws those that admission would undo.
func (t *Tracer) Advise(g pending.Group) pending.Group {
	g.Origins = t.Group(g)
	g.Changes = g.Comply(t.edited, t.replicaSets)
	g.Changes = t.withOrigin(g, t.feasible(g))
	g.Changes = undoTaint(g)
	g.Changes = g.Weigh(t.edited)
	return g
}

// undoTaint puts the removal of a new taint before the group's other changes.
func undoTaint(g pending.Group) []pending.Change {
	for _, o := range g.Origins {
		if o.Field != taintsField || o.Action != origin.Written || !drift.JustBefore.Precedes(o.Time, o.FirstSymptom) {
			continue
		}
		removes := func(c pending.Change) bool {
			return len(c.Edits) == 1 && isUntaint(c.Edits[0]) && c.Edits[0].Object.Name == o.Name
		}
		if undo, ok := g.Untaint(o.Name); ok && (len(g.Changes) == 0 || !slices.ContainsFunc(g.Changes[0].Edits, isUntaint)) {
			return append([]pending.Change{undo}, slices.DeleteFunc(slices.Clone(g.Changes), removes)...)
		}
	}
	return g.Changes
}

func isUntaint(e fit.Edit) bool { return e.Kind == fit.RemoveTaint }

const taintsField = "spec.taints"

// withOrigin adds to some changes the one that undoes the rollout or corrects the object behind what blocks the group.
func (t *Tracer) withOrigin(g pending.Group, changes []pending.Change) []pending.Change {
	p := t.pod(g)
	if p == nil {
		return changes
	}
	if p.isOutdated(g) {
		return append([]pending.Change{g.Replace(p.givesClaimsToNewImage())}, changes...)
	}
	if r, ok := p.rollout(g); ok {
		undo := g.Undo(pending.Rollback{
			From: revision(r.to), To: revision(r.from), What: r.what, Kept: int(r.from.Status.ReadyReplicas), Replaced: r.ready - int(r.from.Status.ReadyReplicas),
			Restore: p.restore(g, r), LeavesObstacle: !r.explainsAll(g),
		})
		if len(changes) > 0 && changes[0].KeepsRollout() {
			return slices.Insert(slices.Clone(changes), 1, undo)
		}
		return append([]pending.Change{undo}, changes...)
	}
	if relabel, found := p.relabel(g); found && (len(changes) == 0 || !changes[0].RestoresLabels()) {
		return append([]pending.Change{relabel}, changes...)
	}
	for _, o := range p.explain(g) {
		if o.Kind == limitRange.name || o.Kind != "" && o.Injected {
			return append([]pending.Change{t.correct(g, o)}, changes...)
		}
	}
	return changes
}

func (t *Tracer) correct(g pending.Group, o origin.Origin) pending.Change {
	if o.Kind != limitRange.name {
		return g.Correct(o)
	}
	for _, limits := range t.list(limitRange, o.Namespace, "").items {
		if change, isTypo := g.CorrectDefault(limits.(*corev1.LimitRange)); isTypo && limits.GetName() == o.Name {
			return change
		}
	}
	return g.Correct(o)
}

func (t *Tracer) replicaSets(namespace string) (all []*appsv1.ReplicaSet) {
	for _, o := range t.list(replicaSet, namespace, "").items {
		all = append(all, o.(*appsv1.ReplicaSet))
	}
	return all
}

// edited reads the object that a change edits.
func (t *Tracer) edited(w pending.Workload) objects.Object {
	for _, k := range editable {
		if k.name == w.Kind {
			return t.get(k, w.Namespace, w.Name)
		}
	}
	return nil
}

// Group returns the origins of what blocks the group's pods.
func (t *Tracer) Group(g pending.Group) []origin.Origin {
	if g.Turn == pending.NotCreated {
		return t.finish(t.rejection(g), g.Since)
	}
	var found []origin.Origin
	for _, w := range g.PerWorkload() {
		found = append(found, t.example(w)...)
	}
	return t.finish(found, g.Since)
}

func (t *Tracer) example(g pending.Group) (found []origin.Origin) {
	if p := t.pod(g); p != nil {
		found = p.explain(g)
		if r, ok := p.rollout(g); ok {
			found = append(found, r.origin(g))
		}
		if p.isOutdated(g) {
			effect := "has a corrected template, but does not replace a pod that has never become Ready"
			found = append(found, origin.Origin{Kind: "StatefulSet", Namespace: p.Namespace, Name: g.Pod().Owner.Name, Effect: effect})
		}
	}
	for _, nodes := range nearest(g) {
		for _, f := range nodes.Failures {
			found = append(found, t.node(nodes.Nodes, f)...)
		}
	}
	if g.Turn == pending.Volume || slices.Contains(g.Reasons, pods.Volume) {
		for _, claim := range g.Pod().Mounts {
			found = append(found, t.defaultClass(g.Pod().Namespace, claim)...)
		}
	}
	return t.finish(found, g.Since)
}

// nearest returns the groups of worker nodes with the fewest blockers.
func nearest(g pending.Group) []fit.Group {
	if g.Turn != pending.Unschedulable || g.Verdict == nil || len(g.Verdict.Blocked) > 0 {
		return nil
	}
	workers := slices.DeleteFunc(slices.Clone(g.Candidates()), func(n fit.Group) bool {
		return slices.ContainsFunc(n.Failures, func(f fit.Failure) bool { return f.Taint != nil && kube.IsControlPlaneTaint(f.Taint.Key) })
	})
	var out []fit.Group
	for _, n := range workers {
		if len(out) == 0 || blockers(n) < blockers(out[0]) {
			out = []fit.Group{n}
		} else if blockers(n) == blockers(out[0]) {
			out = append(out, n)
		}
	}
	return out
}

// blockers counts a cordon and its taint as one.
func blockers(n fit.Group) (count int) {
	for _, f := range n.Failures {
		if f.Plugin == fit.NodeUnschedulable || !taintedWith(f, corev1.TaintNodeUnschedulable) {
			count++
		}
	}
	return count
}

func taintedWith(f fit.Failure, prefix string) bool {
	return f.Taint != nil && strings.HasPrefix(f.Taint.Key, prefix)
}

// node traces a cordon or a taint on the first of the nodes.
func (t *Tracer) node(names []string, f fit.Failure) []origin.Origin {
	others := ""
	if len(names) > 1 {
		others = ", like " + checks.Count(len(names)-1, "other node")
	}
	switch {
	case f.Plugin == fit.NodeUnschedulable:
		return t.field(nodeKind, "", names[0], "spec.unschedulable", "is cordoned"+others)
	case f.Taint != nil && !taintedWith(f, "node.kubernetes.io/"): // those mirror conditions
		return t.field(nodeKind, "", names[0], taintsField, "has taint "+f.Taint.Key+others)
	}
	return nil
}

// rejection traces what keeps pods from being created.
func (t *Tracer) rejection(g pending.Group) (found []origin.Origin) {
	namespace, _, _ := strings.Cut(g.Example, "/")
	if names := interpret.PolicyDenial.Find(g.Said); names != nil {
		return slices.Concat(t.field(mutatingPolicy, "", names["policy"], "spec", ""), t.field(mutatingBinding, "", names["binding"], "spec", ""))
	}
	switch g.By {
	case controllers.ByQuota:
		return t.field(resourceQuota, namespace, g.Refuser, "spec", "")
	case controllers.ByWebhook, controllers.ByWebhookCall:
		return t.webhookNamed(g.Refuser, "")
	case controllers.ByPolicy:
		return t.policy(g.Refuser)
	case controllers.ByPodSecurity:
		const label = kube.PodSecurityLabel
		if ns := t.get(namespaceKind, "", namespace); ns != nil && ns.GetLabels()[label] != "" {
			effect := "enforces Pod Security level " + ns.GetLabels()[label]
			found = append(found, namespaceKind.origin(ns, "metadata.labels."+label, effect))
		}
	case controllers.ByLimitRange:
		all := t.list(limitRange, namespace, "").items
		for _, o := range all {
			x := limitRange.origin(o, "spec.limits", "applies to the pods")
			x.Possible = len(all) > 1 // the error names none
			found = append(found, x)
		}
	case controllers.ByInvalid:
		// The template's own validation would have caught this, had the template set the limit.
		if names := interpret.RequestAboveLimit.Find(g.Said); names != nil {
			return t.defaultLimit(namespace, corev1.ResourceName(names["resource"]))
		}
	}
	return newestFirst(found)
}

func (t *Tracer) defaultLimit(namespace string, name corev1.ResourceName) (found []origin.Origin) {
	for _, o := range t.list(limitRange, namespace, "").items {
		for _, l := range o.(*corev1.LimitRange).Spec.Limits {
			if q, ok := l.Default[name]; ok && l.Type == corev1.LimitTypeContainer {
				found = append(found, limitRange.origin(o, "spec.limits", fmt.Sprintf("defaults the %s limit to %s", name, &q)))
			}
		}
	}
	return found
}

// defaultClass traces the StorageClass of an unbound claim that named none. Admission
// runs after field ownership is recorded, so a field that it sets has no manager.
func (t *Tracer) defaultClass(namespace, name string) []origin.Origin {
	claim, ok := t.get(volumeClaim, namespace, name).(*corev1.PersistentVolumeClaim)
	managed := func(field string) bool { return origin.Of("", claim, field).Manager != "" }
	if !ok || claim.Spec.StorageClassName == nil || !managed("spec.accessModes") || managed("spec.storageClassName") {
		return nil
	}
	class := t.get(storageClass, "", *claim.Spec.StorageClassName)
	if class == nil || class.GetAnnotations()[kube.DefaultClassAnnotation] != "true" {
		return nil
	}
	effect := "is the default class, and claim " + namespace + "/" + name + " named none"
	return []origin.Origin{storageClass.origin(class, "metadata.annotations."+kube.DefaultClassAnnotation, effect)}
}
