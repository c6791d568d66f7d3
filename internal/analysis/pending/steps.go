package pending

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// ExamplePod is the attribute with which a finding names the pod, as namespace/name, whose steps it takes.
const ExamplePod condition.Key = "example-pod"

// SchedulerReason is the attribute with which a finding names the reasons of the unschedulable pods that it covers.
const SchedulerReason condition.Key = "scheduler-reason"

// Gated marks a finding about pods with scheduling gates.
const Gated = "gated"

// Steps returns the group's first change as remedies: a look if it needs one, the repair, an alternative if the
// repair is a decision, and the verification.
func (g Group) Steps() []checks.Remedy {
	if len(g.Changes) == 0 {
		return nil
	}
	c := g.Changes[0]
	steps := append(c.looks(), g.reported(c)...)
	if i := slices.IndexFunc(g.Changes[1:], c.alternative); i >= 0 && c.Manual {
		steps = append(steps, g.reported(g.Changes[1+i], "as an alternative,")...)
	}
	if g.Turn == "" { // the change is for new pods, and frees none of those that wait
		return steps
	}
	return append(steps, subjectOf(g.pod).verify().reads(checks.Verify)...)
}

// reported returns the remedies of a change, whose title starts with the introduction.
func (g Group) reported(c Change, introduction ...string) []checks.Remedy {
	title := append(introduction, c.Summary)
	if others := len(g.owners) - 1 - len(c.further); others > 0 && c.Harm == fit.PodOnly {
		title = append(title, "(the same cause blocks "+checks.Count(others, "more workload")+")")
	}
	c.Summary = strings.Join(title, " ")
	if c.guarded {
		c.repair = nil
	}
	return c.remedies()
}

// alternative reports whether o is another sort of change than c, and one for nodes that are meant for the pod.
func (c Change) alternative(o Change) bool {
	if c.lacksCapacity {
		return !o.astray && len(o.repair) > 0
	}
	if len(c.Edits) == 0 || o.astray {
		return o.sacrifice && !o.astray && c.Harm == fit.PodOnly
	}
	return len(o.Edits) == 0 || c.Edits[0].Kind != o.Edits[0].Kind
}

// Admit returns the repair that would get a group's rejected pods admitted, and the one that relaxes their namespace instead.
// There is none if the fault lies outside their workload and namespace, as with a webhook that is down, or if their quota's
// numbers are not known.
func (g Group) Admit() []checks.Remedy {
	isOffered := func(c Change) bool { return len(c.repair) > 0 && c.isChoice }
	if len(g.Changes) == 0 || (len(g.Changes[0].repair) == 0 && !slices.ContainsFunc(g.Changes, isOffered)) || g.By == controllers.ByOther || (g.By == controllers.ByQuota && g.Unproved && !g.lacksResources) {
		return nil
	}
	remedies := g.Changes[0].remedies()
	for _, c := range g.Changes[1:] {
		if c.isChoice {
			c.Summary = strings.TrimPrefix(c.Summary, "or ")
			remedies = append(remedies, c.remedies()...)
		}
	}
	return remedies
}

func (s subject) verify() line {
	const pending = "get pods --field-selector=status.phase=Pending"
	switch title := "verify that no pod is left Pending"; {
	case s.ns == "":
		return sh("kubectl " + pending + " -A").limited().titled(title)
	case !s.templated() || s.owner.Kind == "ReplicaSet":
		return s.kubectl(pending).limited().titled(title)
	}
	return s.kubectl("rollout status %s --timeout=2m", s.object()).titled("verify that the pods of " + s.workload().String() + " become ready")
}

// A Rollback takes a Deployment from one revision to an earlier one.
type Rollback struct {
	From, To int
	What     string // what the rollout did: "raised the cpu request from 1 to 64"
	// Kept counts the ready pods of revision To, and Replaced those of all others.
	Kept, Replaced int
	// Restore has the changes of the pod's spec that take back only the obstacle. It is empty if they are not known.
	Restore []edit.Change
	// LeavesObstacle says that something else would still keep the pod off the nodes.
	LeavesObstacle bool
}

// Undo returns the change that takes the obstacle out of the example's Deployment, or else rolls that back.
func (g Group) Undo(r Rollback) Change {
	s := subjectOf(g.pod)
	if len(r.Restore) > 0 {
		s.siblings = g.siblings
		c := s.patch(fmt.Sprintf("take back the part of the rollout of %s that %s, and keep the rest", s.holder(), r.What), r.Restore...)
		c.Harm, c.leavesObstacle, c.undoesRollout = fit.PodOnly, r.LeavesObstacle, !r.LeavesObstacle
		return c.unless("that change is intended, and a node for it is yet to be added")
	}
	c := decide(fmt.Sprintf("roll %s back to revision %d, from before the rollout that %s", s.holder(), r.To, r.What),
		s.kubectl("rollout undo %s --to-revision=%d", s.object(), r.To))
	c.Harm, c.target, c.undoesRollout = fit.PodOnly, s.target(false), !r.LeavesObstacle
	c.Cost = effect.Cost{Confined: true, Undo: effect.Undo(fmt.Sprintf("roll forward to revision %d", r.From))}
	if r.Replaced > 0 {
		c.Cost.Restarts = checks.Count(r.Replaced, "running replica")
	}
	if r.Replaced > 0 || r.Kept == 0 {
		c = c.unless("a newer revision has migrated data")
	}
	return c
}

// Replace returns the change that deletes the example, so that its controller creates it from the current template.
func (g Group) Replace(givesClaimsToNewImage bool) Change {
	s := subjectOf(g.pod)
	c := decide("delete the Pending pod "+s.name+", so that "+s.holder()+" creates it from its current template",
		evict(&edit.Eviction{Namespace: s.ns, Pods: []string{s.name}, IsOfUnscheduled: true}))
	c.Harm, c.target, c.undoesRollout, c.Cost = fit.PodOnly, s.target(false), true, effect.Harmless
	if givesClaimsToNewImage {
		return c.givingUp("the way back to the earlier image, if the new one migrates the pod's data").
			unless("the template's new image is not yet meant for this pod's data")
	}
	return c
}

// Untaint returns the change that removes an administrator's taint from a node, if nothing else keeps the pods off it.
// A taint that only some workers have may reserve them, whoever edited the node last.
func (g Group) Untaint(node string) (Change, bool) {
	for _, n := range g.near {
		if !slices.Contains(n.Nodes, node) || len(n.Failures) != 1 || standingOf(n) != tainted || n.Failures[0].Taint.Key == fargate {
			continue
		}
		t := n.Failures[0].Taint
		if !g.onEveryWorker(t.Key) || g.grouper == nil || g.grouper.isDedicated(g.grouper.pods[g.pod.ID()], node, *t) {
			continue
		}
		edits := []fit.Edit{{Kind: fit.RemoveTaint, Object: fit.Ref{Kind: "Node", Name: node}, Taint: t}}
		if len(g.grouper.keptClosed(g, fit.Change{Edits: edits})) > 0 {
			continue
		}
		summary := fmt.Sprintf("remove taint %s from node %s, which was edited just before the pods began to wait",
			t.Key, node)
		c := g.grouper.nodeEditor().untaint(summary, *t, node).unless(meantToRepel)
		c.Edits = edits
		return c, true
	}
	return Change{}, false
}

// CorrectDefault returns the change that corrects a typo in a LimitRange's default request, and replaces the pods.
func (g Group) CorrectDefault(limits *corev1.LimitRange) (Change, bool) {
	s := subjectOf(g.pod)
	isTypo := func(c Change) bool { return c.keepsRollout && c.cutsRequest() }
	typo := slices.IndexFunc(g.Changes, isTypo)
	if typo < 0 || (s.owner.Kind != "Deployment" && s.owner.Kind != "DaemonSet") {
		return Change{}, false
	}
	var changes []edit.Change
	var values []string
	for i, item := range limits.Spec.Limits {
		for _, name := range slices.Sorted(maps.Keys(item.DefaultRequest)) {
			if text, _, isTypo := intendedAmount(name, amount(item.DefaultRequest, name)); isTypo {
				changes = append(changes, podedit.Set(fmt.Sprintf("spec.limits[%d].defaultRequest.%s", i, name), text))
				values = append(values, fmt.Sprintf("%s request to %s", name, text))
			}
		}
	}
	w := Workload{Kind: "LimitRange", Namespace: limits.Namespace, Name: limits.Name}
	c := w.edits("correct the default "+phrase.And(values)+" in "+w.String(), effect.Cost{Undo: effect.Journal}, changes...)
	restart := &edit.Rollout{Resource: strings.ToLower(s.owner.Kind), Namespace: s.ns, Name: s.owner.Name}
	c.repair = append(c.repair, line{title: "replace the pods of " + s.holder() + ", which keep the wrong value", action: restart})
	c.target.rolls, c.target.running, c.target.counted = true, g.siblings.running, g.siblings.counted
	return c, len(changes) > 0
}

// Correct returns the change that edits the object which gave the example a blocking value, and recreates the pods.
func (g Group) Correct(o origin.Origin) Change {
	s, w := subjectOf(g.pod), Workload{Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}
	editor := sh("kubectl edit %s %s", strings.ToLower(o.Kind), o.Name)
	if o.Namespace != "" {
		editor = subject{ns: o.Namespace}.kubectl("edit %s %s", strings.ToLower(o.Kind), o.Name)
	}
	c := decide("correct "+w.String()+", then recreate the Pending pods, which keep the wrong value until then", editor)
	c.target.Workload = w
	if c.repair = append(c.repair, s.replace()...); len(c.repair) == 1 && s.templated() {
		c.repair = append(c.repair, s.kubectl("rollout restart %s", s.object()))
		c.target.rolls, c.target.running, c.target.counted = true, g.siblings.running, g.siblings.counted
	}
	return c
}
