package workloads

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// failingFor is how long a rollout may wait for a pod that crashes or cannot start, as when the pod needs another that is
// still starting. By then the kubelet's back-off has reached its maximum.
const failingFor = 5 * time.Minute

// rolloutGrace is the grace period of an unfinished rollout.
func rolloutGrace(w rollout.Wait) timeline.Grace {
	g := timeline.Grace{Wait: controllers.Settled}
	since := w.Written
	if w.Pod.Name != "" {
		since = chrono.Later(w.Pod.Since, w.Edited)
	}
	if !since.IsZero() {
		g.Age = max(0, w.At.Sub(since))
	}
	if w.Pod.Fails() {
		g.Wait = failingFor
	}
	g.Futile = awaitsOutdatedPod(w)
	return g
}

// awaitsOutdatedPod reports whether a StatefulSet is deadlocked: it replaces no pod until a failing one is ready, and
// only the replacement would repair that pod. The Kubernetes documentation describes this under "Forced rollback".
func awaitsOutdatedPod(w rollout.Wait) bool {
	return w.IsOutdated(w.Pod) && w.Pod.Fails() && !w.Parallel
}

// unfinished reports the rollouts that wait, apart from those in skip, and returns the IDs of those that are stuck.
func unfinished(p *checks.Pass, f *collectors.Fact[rollout.Waits], skip []string) (ids []string) {
	all, _ := checks.One(p, f) // the check reports the gap of the same list
	all = slices.DeleteFunc(slices.Clone(all), func(w rollout.Wait) bool {
		g := rolloutGrace(w)
		waitsForNothing := w.Kind == "Deployment" && w.Ready >= w.Want && w.Pod.Name == "" // its progress deadline covers a real stall
		return !w.Unfinished || waitsForNothing || slices.Contains(skip, w.ID()) || (g.Waiting() && g.Age < chrono.Noticeable)
	})
	slices.SortStableFunc(all, func(a, b rollout.Wait) int {
		x, y := rolloutGrace(a), rolloutGrace(b)
		switch {
		case x.Waiting() == y.Waiting():
			return cmp.Compare(x.Age, y.Age) // the latest is the likeliest reason for this run
		case x.Waiting():
			return 1
		}
		return -1
	})
	for i, w := range all[:min(len(all), most)] {
		v := reportRollout(p, f, w)
		if rest := len(all) - most; rest > 0 && i == most-1 {
			v.Note(checks.NoteDetail, "the report leaves out %s", checks.Count(rest, "more unfinished rollout"))
		}
		if v.Status.Bad() {
			ids = append(ids, w.ID())
		}
	}
	return ids
}

func reportRollout(p *checks.Pass, f collectors.Any, w rollout.Wait) *checks.Verdict {
	grace, pod := rolloutGrace(w), w.Pod
	progress := fmt.Sprintf("%d of %d pods ready", w.Ready, w.Want)
	var cause string
	switch {
	case awaitsOutdatedPod(w):
		cause = fmt.Sprintf("is stuck with %s: pod %s has an outdated revision and %s", progress, pod.Name, pod.Why())
	case pod.Name != "":
		cause = fmt.Sprintf("has %s, and its rollout has waited %s for pod %s, which %s", progress, checks.Span(grace.Age), pod.Name, pod.Why())
	default:
		cause = fmt.Sprintf("has %s, and its rollout has made no progress for %s", progress, checks.Span(grace.Age))
	}
	v := p.Warn(collectors.Target{Component: collectors.Controllers, Name: w.ID()}, "%s", cause).SaidOf(subject.Object(w.Kind, w.ID())).
		Quote(checks.Quote{Text: pod.Message, Writer: "pod " + pod.Name, Paraphrased: true}).
		SawAmount(f, "waited", checks.SpanOf(grace.Age), checks.SpanOf(grace.Wait), "project default").
		With(condition.Owner, w.String()).With(condition.Namespace, w.Namespace).With(condition.Node, pod.Node).
		Measure(condition.Objects, 1).Measure(condition.Lasted, grace.Age.Seconds()).Measure(condition.Blocked, float64(max(0, w.Want-w.Ready)))
	if grace.Waiting() { // it is no evidence against anything else yet, so it is not InGrace
		v.Status = checks.Info
		v.Flag(condition.TooYoung)
	}
	v.Measure(condition.Age, grace.Age.Seconds())
	if pod.Name == "" {
		return v
	}
	if w.Kind != "StatefulSet" { // whose later pods do not exist yet
		v.Measure(condition.Missing, float64(max(0, w.Want-w.Ready)))
	}
	switch {
	case awaitsOutdatedPod(w):
		v.Blames(condition.OutdatedPodBlocks).
			Note(checks.NoteReason, "the StatefulSet controller replaces an outdated pod only after that pod has become ready, even after a rollback").
			Note(checks.NoteDetail, "the pod has revision %s, and the StatefulSet's updateRevision is %s", pod.Revision, w.Revision)
	case pod.State == rollout.Crashing:
		v.Blames(condition.PodFailing)
	}
	if command.Usable(pod.Name) {
		v.OnlyRemedy(rolloutRemedies(w)...)
	}
	return v
}

func rolloutRemedies(w rollout.Wait) []checks.Remedy {
	pod, workload := command.Quote(w.Pod.Name), strings.ToLower(w.Kind)+"/{obj}"
	look := checks.Remedy{Title: "show the status and events of pod " + w.Pod.Name, Command: "kubectl -n {ns} describe pod " + pod, Risk: checks.ReadOnly}
	if w.Pod.State == rollout.Crashing && command.Usable(w.Pod.Container) {
		look.Title = "read the log of the container that exited"
		look.Command = "kubectl -n {ns} logs " + pod + " -c " + command.Quote(w.Pod.Container) + " --previous --tail=50"
	}
	if !w.IsOutdated(w.Pod) || w.Parallel {
		return []checks.Remedy{look, {
			Title: "list the revisions of " + w.String(), Command: "kubectl -n {ns} rollout history " + workload, Risk: checks.ReadOnly,
		}}
	}
	isBeyondRecovery := (w.Pod.Fails() && !w.Pod.Running) || w.Pod.State == rollout.Unschedulable
	if !isBeyondRecovery || !command.Usable(w.Pod.Revision) { // a running container may be recovering its data
		return []checks.Remedy{look}
	}
	return slices.Concat([]checks.Remedy{look}, replaceOutdated(w), []checks.Remedy{{
		Title: "verify that the rollout finishes", Command: "kubectl -n {ns} rollout status " + workload + " --timeout=5m",
		Risk: checks.ReadOnly, Role: checks.Verify,
	}})
}

// replaceOutdated selects the pod by its revision too, so that a second paste does not delete its successor of the same name.
func replaceOutdated(w rollout.Wait) []checks.Remedy {
	const isIntended = "the StatefulSet's current template is the one that should run"
	remove := checks.Remedy{
		Title: "delete pod " + w.Pod.Name + ", so that the controller creates it again from the current template; the claims of its volumeClaimTemplates are kept",
		Command: "kubectl -n {ns} delete pod --field-selector " + command.Quote("metadata.name="+w.Pod.Name) +
			" -l " + command.Quote("controller-revision-hash="+w.Pod.Revision),
		Risk: checks.Disruptive,
		Cost: effect.Cost{Confined: true, GivesUp: "the pod's logs, emptyDir volumes and ephemeral volumes"},
		If:   isIntended,
	}
	if !w.KeepsOldRevision {
		return []checks.Remedy{remove}
	}
	remove.Then, remove.If = true, ""
	return []checks.Remedy{{
		Title:   "set the partition to 0; without that field, the controller would create the pod again from its old revision",
		Command: "kubectl -n {ns} patch statefulset {obj} -p " + `'{"spec":{"updateStrategy":{"rollingUpdate":{"partition":0}}}}'`,
		Risk:    checks.Disruptive, Cost: effect.Cost{Confined: true}, If: isIntended,
	}, remove}
}

// nameUnreadyPod adds the pod that a workload lacks to a finding about it.
func nameUnreadyPod(p *checks.Pass, v *checks.Verdict, f *collectors.Fact[rollout.Waits], id string) {
	all, _ := checks.One(p, f) // without it, the finding stands alone
	if w, _ := all.Find(id); w.Pod.Name != "" {
		v.Note(checks.NoteReason, "pod %s %s", w.Pod.Name, w.Pod.Why())
	}
}
