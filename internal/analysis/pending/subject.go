package pending

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A subject is the pod that a change is for, and who would make it again.
type subject struct {
	pod      *corev1.Pod // nil where the objects are not known
	ns, name string      // empty if unknown
	owner    pods.Owner
	labels   map[string]string
	// partial says that only a message or a description is known, which may leave out the owner.
	partial bool
	// rejected says that the pod was never created.
	rejected bool
	// cronJob has created the Job whose pods are rejected. It is empty for any other subject.
	cronJob string
	// idleJobs are those of that CronJob that have done no work. They are set only if its template can be patched.
	idleJobs []string
	siblings siblings
	// keptClosed are the nodes that the change in hand would reopen, although they were probably closed on purpose.
	keptClosed []string
}

// The suffixes that controllers give to names have no vowels. Source: k8s.io/apimachinery, pkg/util/rand.
var (
	replicaSetName = lazyregexp.New(`^(.+)-[bcdfghjklmnpqrstvwxz24-9]{8,10}$`)
	replicaName    = lazyregexp.New(`^(.+)-[bcdfghjklmnpqrstvwxz24-9]{8,10}-[bcdfghjklmnpqrstvwxz24-9]{5}$`)
)

func subjectOf(w pods.Waiter) subject {
	s := subject{ns: w.Namespace, name: w.Name, owner: w.Owner, labels: w.Labels, partial: w.Constraints.View != objects.Whole}
	if strings.Contains(s.name, ":") { // a pasted event that does not name its pod goes by file:line
		s.name = ""
	}
	if m := replicaName().FindStringSubmatch(s.name); m != nil && s.partial && s.owner.Kind == "" {
		s.owner = pods.Owner{Kind: "Deployment", Name: m[1]}
	}
	if m := replicaSetName().FindStringSubmatch(s.owner.Name); m != nil && s.partial && s.owner.Kind == "ReplicaSet" {
		s.owner = pods.Owner{Kind: "Deployment", Name: m[1]}
	}
	return s
}

// holder names the object whose spec has to change.
func (s subject) holder() string {
	switch {
	case len(s.idleJobs) > 0:
		return "CronJob " + s.cronJob
	case s.owner.Kind != "":
		return s.owner.Kind + " " + s.owner.Name
	case s.partial:
		return "the pod's workload"
	}
	return "pod " + s.name
}

// kubectl writes a command in the pod's namespace.
func (s subject) kubectl(format string, args ...any) line {
	return sh("kubectl -n %s "+format, append([]any{or(s.ns, "{ns}")}, args...)...)
}

func (s subject) podName() any { return or(s.name, "{pod}") }

func (s subject) describe() line { return s.kubectl("describe pod %s", s.podName()) }

// templated reports whether the owner has a pod template that can be changed. A Job's cannot.
func (s subject) templated() bool {
	switch s.owner.Kind {
	case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet":
		return true
	}
	return false
}

// object is the owner as kubectl takes it.
func (s subject) object() string { return strings.ToLower(s.owner.Kind) + "/" + s.owner.Name }

func (s subject) workload() Workload {
	return workloadOf(s.ns, s.name, s.owner)
}

// target returns the owner as the target of a change. Charts often label their pods too.
func (s subject) target(rolls bool) target {
	return target{
		Workload: s.workload(), owner: ownership.Of(&metav1.ObjectMeta{Labels: s.labels}),
		rolls: rolls && s.owner.Kind != "", counted: s.siblings.counted, running: s.siblings.running,
	}
}

// replace deletes a Pending pod that its controller would not replace after a change of the template.
func (s subject) replace() []line {
	const title = "delete the Pending pod, which its controller would not replace"
	switch {
	case s.rejected, s.owner.Kind != "StatefulSet" && s.owner.Kind != "ReplicaSet":
		return nil
	case s.pod != nil: // it has no node
		return []line{evict(&edit.Eviction{Namespace: s.ns, Pods: []string{s.name}, IsOfUnscheduled: true}).titled(title)}
	}
	return []line{s.kubectl("delete pod %s", s.podName()).titled(title)}
}

// editor returns a change of the template that only the operator can write.
func (s subject) editor(summary string) Change {
	if !s.templated() && !s.rejected {
		return decide(summary)
	}
	return s.byHand(summary)
}

// byHand opens the pod's spec in an editor. An object whose spec cannot change is created again.
func (s subject) byHand(summary string) Change {
	if s.cronJob != "" {
		return s.editCronJob(summary)
	}
	again := func(kind string, name any) []line {
		file := verbatim("ktriage-" + kind + ".yaml") // pod.yaml may be the operator's own manifest
		return []line{s.kubectl("get %s %s -o yaml > %s", kind, name, file), sh("vi %s", file), sh("kubectl replace --force -f %s", file)}
	}
	clauses := []string{summary}
	var repair []line
	switch s.owner.Kind {
	case "":
		repair = again("pod", s.podName())
	case "Job":
		clauses = append(clauses, "the Job is created again, so remove its status, selector and controller-uid labels too")
		repair = again("job", s.owner.Name)
	default:
		repair = append([]line{s.kubectl("edit %s", s.object())}, s.replace()...)
	}
	return Change{Summary: strings.Join(clauses, "; "), repair: repair, target: s.target(true)}
}

// editCronJob opens the template from which the next Jobs are made. The template of the present Job cannot change.
func (s subject) editCronJob(summary string) Change {
	summary += "; it is in spec.jobTemplate of CronJob " + s.cronJob +
		"; afterwards delete Job " + s.owner.Name + ", which keeps the old template and can hold up the next run"
	return Change{Summary: summary, repair: []line{s.kubectl("edit cronjob/%s", s.cronJob)}, target: s.cronJobTarget()}
}

func (s subject) cronJobTarget() target {
	t := s.target(false)
	t.Workload = Workload{Kind: "CronJob", Namespace: s.ns, Name: s.cronJob}
	return t
}

// patchCronJob changes the template from which the next Jobs are made. Deleting a Job cannot be undone, so the operator does that.
func (s subject) patchCronJob(summary string, changes []edit.Change) Change {
	t := s.cronJobTarget()
	c := t.edits(summary, journaled, podedit.Below("spec.jobTemplate.spec.template.spec", changes)...)
	c.repair[0].object.IsOfRejectedPods = true
	var names []any
	for _, name := range s.idleJobs {
		names = append(names, name)
	}
	deletion := s.kubectl("delete job"+strings.Repeat(" %s", len(names)), names...)
	title := "delete each Job that keeps the old template, because it cannot start and can hold up the next run; its own run is skipped"
	c.repair, c.target = append(c.repair, deletion.titled(title)), t
	return c
}

// patch returns the change of fields of the pod's spec, where that is kept.
func (s subject) patch(summary string, changes ...edit.Change) Change {
	if len(s.idleJobs) > 0 && len(changes) > 0 {
		return s.patchCronJob(summary, changes)
	}
	if !s.templated() || s.ns == "" || len(changes) == 0 {
		return s.byHand(summary)
	}
	c := s.workload().edits(summary, journaled, podedit.Below("spec.template.spec", changes)...)
	c.repair[0].object.IsOfRejectedPods = s.rejected
	c.repair, c.target = append(c.repair, s.replace()...), s.target(true)
	return c
}
