package objectedit

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
)

const podSpec = "spec.template.spec"

// notExercised says what of an edit was not seen to work, or returns "". The signs sample only a few requests, so they
// can show that an edit of admission, RBAC or a ConfigMap is wrong, but not that it is right.
func (e *Edit) notExercised(p progress, seen signs) string {
	const prefix = "nothing was seen to get worse, but ktriage has not tested what depends on "
	x := e.Objects[0]
	m, kind := meta(x.either()), kindOf(x.either())
	if e.network != nil && p.workload == nil && kind != "Service" {
		user := e.network.providers[0]
		return fmt.Sprintf("ktriage has not restarted the pods of %s %s, so the change may show only when they next start", user.Kind, user.Metadata.Name)
	}
	if e.last().Restart && p.complete && p.ready > 0 {
		// The exercises do not use every setting of a file. One that passes only now shows that the change has worked.
		if doubt := e.doubtAboutPods(p); doubt != "" || e.hasHealed() {
			return doubt
		}
	}
	if x.Before == nil && len(e.Objects) > few {
		return prefix + "these objects"
	}
	if x.Before == nil || x.After == nil || e.last().Restart {
		return prefix + "this " + m.GetKind()
	}
	var exercised []string
	if p.complete {
		if doubt := e.doubtAboutPods(p); doubt != "" {
			return doubt
		}
		exercised = append(exercised, "spec.replicas")
	}
	if p.complete && p.ready > 0 {
		exercised = append(exercised, "spec.template", "spec.paused", "spec.strategy", "spec.updateStrategy", "spec.minReadySeconds")
	}
	if err, known := seen["APIService "+m.GetName()]; known && err == nil && kind == "APIService.apiregistration.k8s.io" {
		exercised = append(exercised, "spec.service") // its availability check does not verify the caBundle
	}
	if kind == "Service" && e.network != nil && e.network.last.dnsService == m.GetNamespace()+"/"+m.GetName() {
		exercised = append(exercised, "spec.selector")
	}
	if kind == "PersistentVolume" && p.bound {
		exercised = append(exercised, "spec.claimRef")
	}
	fields := x.changedOutside(exercised...)
	if len(fields) == 0 && p.complete {
		fields = e.lateFields()
	}
	if len(fields) > 0 {
		return prefix + checks.List(fields, 3)
	}
	return ""
}

// doubtAboutPods says why a complete rollout does not show that the workload does its job, or returns "".
func (e *Edit) doubtAboutPods(p progress) string {
	old, w := e.rollout.old, p.workload
	switch {
	case w.desired() == 0:
		return "it now runs no pod, so whatever it provided is unavailable"
	case w.Kind == "DaemonSet" && w.desired() < old.desired():
		return fmt.Sprintf("it now runs on %s, and ran on %d before", checks.Count(w.desired(), "node"), old.desired())
	case e.network != nil && !e.network.involves(p.pods):
		return "no test request went through one of its pods"
	}
	nodes := map[string]bool{}
	for _, pod := range p.pods {
		nodes[pod.Spec.NodeName] = true
		if hasRestartedContainer(pod) && !e.rollout.pods[pod.UID] {
			return "the new pod " + pod.Name + " has already restarted"
		}
	}
	for _, node := range e.rollout.nodes {
		if w.Kind == "DaemonSet" && !nodes[node] {
			return "it no longer runs on node " + node
		}
	}
	// The routes and plugin files of a network agent outlive it, so the exercises can pass while it is broken.
	isExercised := e.network != nil && e.network.providers[0].role != networkAgent
	containers := w.pod().Spec.Containers
	for _, c := range containers {
		if c.ReadinessProbe == nil && (!isExercised || len(containers) > 1) {
			return "container " + c.Name + " has no readiness probe, so a Ready pod does not show that it works"
		}
	}
	return ""
}

func hasRestartedContainer(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 })
}

// lateFields lists the changed fields of a pod template whose effect a new, ready pod does not show. They act after a delay,
// under load, when the pod stops, or on its clients.
func (e *Edit) lateFields() (fields []string) {
	x := e.Objects[0]
	before, after := workloadOf(x.Before).pod(), workloadOf(x.After).pod()
	late := slices.Concat(
		below(podSpec, "terminationGracePeriodSeconds volumes.emptyDir.sizeLimit resources.limits"),
		below(podSpec+".containers", "livenessProbe lifecycle.preStop ports"),
		below(podSpec+".initContainers", "livenessProbe"),
	)
	if !labels.SelectorFromSet(before.Labels).Matches(labels.Set(after.Labels)) { // Services and policies select by them
		late = append(late, "spec.template.metadata.labels")
	}
	if lowersLimit(before.Spec.Containers, after.Spec.Containers) {
		late = append(late, podSpec+".containers.resources.limits")
	}
	if e.network != nil && e.network.providers[0].role == dnsServer { // these choose the servers for external names
		late = append(late, below(podSpec, "dnsPolicy dnsConfig volumes")...)
	}
	for _, field := range x.changedOutside() {
		if within(field, late...) || field == podSpec+".containers" { // a container was added or removed
			fields = append(fields, field)
		}
	}
	return fields
}

func lowersLimit(before, after []corev1.Container) bool {
	for i := range min(len(before), len(after)) {
		for name, limit := range after[i].Resources.Limits {
			if old, had := before[i].Resources.Limits[name]; !had || limit.Cmp(old) < 0 {
				return true
			}
		}
	}
	return false
}
