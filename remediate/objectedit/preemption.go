package objectedit

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	scheduling "k8s.io/component-helpers/scheduling/corev1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/fit"
)

const preemptionAccess = "list on Nodes, and on the pods of all namespaces"

// preemption says which irreplaceable pods the new pods of a changed workload could preempt, or returns "".
func (a api) preemption(ctx context.Context, now, next document) (string, error) {
	old, w := podOwnerOf(now), podOwnerOf(next)
	if old == nil || w == nil {
		return "", nil
	}
	w.Status = old.Status
	// A paused or OnDelete template is used later. Another strategy can release a rollout that is stuck.
	changesStrategy := !equal(old.Spec.Strategy, w.Spec.Strategy) || !equal(old.Spec.UpdateStrategy, w.Spec.UpdateStrategy)
	replaces := !equal(old.Spec.Template, w.Spec.Template) || w.releasesTemplate(old) || (changesStrategy && !old.complete())
	if !replaces && w.desired() <= old.desired() {
		return "", nil
	}
	pod, mayPreempt, err := a.admit(ctx, w)
	if !mayPreempt {
		return "", err
	}
	nodes, err := listAll[*corev1.Node](ctx, a, "/api/v1/nodes")
	if err != nil {
		return "", needing(fmt.Errorf("list nodes: %w", err), preemptionAccess)
	}
	pods, err := listAll[*corev1.Pod](ctx, a, "/api/v1/pods")
	if err != nil {
		return "", needing(fmt.Errorf("list pods: %w", err), preemptionAccess)
	}
	if victims := w.victims(pod, replaces, nodes, pods); len(victims) > 0 {
		return fmt.Sprintf("starts pods of priority %d that fit only by preempting others, and can so delete %s", *pod.Spec.Priority, checks.List(victims, 3)), nil
	}
	return "", nil
}

// podOwnerOf is like workloadOf, but also takes the kinds that keep a number of pods running without a rollout.
func podOwnerOf(d document) *workload {
	switch kindOf(d) {
	case "ReplicaSet.apps", "ReplicationController", "Job.batch":
		var w workload
		if convert(d, &w) != nil {
			return nil
		}
		if w.Spec.Selector = selectorOf(d); w.Spec.Parallelism != nil {
			w.Spec.Replicas = w.Spec.Parallelism
		}
		if w.Spec.Suspend {
			w.Spec.Replicas = new(0)
		}
		return &w
	}
	return workloadOf(d)
}

// admit returns a workload's pod as the scheduler would get it, and whether another pod can have a lower priority.
func (a api) admit(ctx context.Context, w *workload) (_ *corev1.Pod, mayPreempt bool, err error) {
	pod := w.pod()
	classes, err := listAll[schedulingv1.PriorityClass](ctx, a, "/apis/scheduling.k8s.io/v1/priorityclasses")
	pod.GenerateName, pod.Name = pod.Name+"-", ""
	var admitted corev1.Pod
	if a.kube.Request(ctx, http.MethodPost, "/api/v1/namespaces/"+pod.Namespace+"/pods?dryRun=All", asJSON, asJSON, pod, &admitted) == nil {
		pod = &admitted
	}
	if err != nil && pod.Spec.Priority == nil && !a.takePriority(ctx, w, pod) {
		return nil, false, needing(fmt.Errorf("list PriorityClasses: %w", err), "list on PriorityClasses, or create on pods for a dry run")
	}
	// The controller may create a pod that this user may not, so the defaults are also applied here.
	var lowest int32
	for _, c := range classes {
		lowest = min(lowest, c.Value)
		if c.Name == pod.Spec.PriorityClassName || (c.GlobalDefault && pod.Spec.PriorityClassName == "") {
			pod.Spec.Priority, pod.Spec.PreemptionPolicy = &c.Value, c.PreemptionPolicy
		}
	}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i, c := range containers {
			requests := corev1.ResourceList{}
			maps.Copy(requests, c.Resources.Limits)
			maps.Copy(requests, c.Resources.Requests)
			containers[i].Resources.Requests = requests
		}
	}
	pod.Spec.Priority = new(scheduling.PodPriority(pod))
	neverPreempts := pod.Spec.PreemptionPolicy != nil && *pod.Spec.PreemptionPolicy == corev1.PreemptNever
	return pod, *pod.Spec.Priority > lowest && !neverPreempts, nil
}

// takePriority gives a pod the priority of one of the workload's present pods, if that has the same class.
func (a api) takePriority(ctx context.Context, w *workload, pod *corev1.Pod) (found bool) {
	_ = a.eachPod(ctx, w, func(p *corev1.Pod) { // the caller reports that the priority is unknown
		if p.Spec.Priority != nil && p.Spec.PriorityClassName == pod.Spec.PriorityClassName {
			pod.Spec.Priority, pod.Spec.PreemptionPolicy, found = p.Spec.Priority, p.Spec.PreemptionPolicy, true
		}
	})
	return found
}

// victims describes the irreplaceable pods of lower priority on the nodes where the workload's new pods would preempt. Which
// of a node's pods the scheduler takes depends on timing, so all of them count.
func (w *workload) victims(pod *corev1.Pod, replaces bool, nodes []*corev1.Node, pods []*corev1.Pod) (victims []string) {
	selector, err := metav1.LabelSelectorAsSelector(w.Spec.Selector)
	if err != nil { // the API server rejects it
		return nil
	}
	var own, lower, others []*corev1.Pod
	for _, p := range pods {
		switch {
		case p.Spec.NodeName == "" || hasEnded(p):
		case p.Namespace == pod.Namespace && metav1.GetControllerOf(p) != nil && selector.Matches(labels.Set(p.Labels)):
			own = append(own, p)
		case scheduling.PodPriority(p) < *pod.Spec.Priority:
			lower = append(lower, p)
		default:
			others = append(others, p)
		}
	}
	pod = w.forScheduling(pod)
	wanted, remaining := w.desired()-len(own), []int{len(own)}
	if replaces {
		wanted, remaining = w.desired(), w.oldPodsDuringRollout(len(own))
	}
	contested := map[string]bool{}
	for _, n := range remaining {
		full := fit.New(fit.Cluster{Nodes: nodes, Pods: slices.Concat(others, own[:n], lower)})
		cleared := fit.New(fit.Cluster{Nodes: nodes, Pods: slices.Concat(others, own[:n])})
		if w.Kind != "DaemonSet" && (wanted <= 0 || cleared.Places(pod, wanted) <= full.Places(pod, wanted)) {
			continue
		}
		for _, node := range cleared.Judge(pod).Fits {
			contested[node] = contested[node] || w.Kind != "DaemonSet" || len(full.Node(pod, node)) > 0
		}
	}
	for _, p := range lower {
		if why := irreplaceable(p); why != "" && contested[p.Spec.NodeName] && p.DeletionTimestamp == nil {
			victims = append(victims, fmt.Sprintf("pod %s/%s (%s)", p.Namespace, p.Name, why))
		}
	}
	return victims
}

// oldPodsDuringRollout samples how many old pods still take room when new ones are scheduled. A rolling Deployment does not
// wait for terminating pods.
func (w *workload) oldPodsDuringRollout(old int) []int {
	surge := w.Spec.UpdateStrategy.RollingUpdate.MaxSurge.String()
	if overlaps := (w.Kind == "Deployment" && !w.isRecreated()) || (surge != "0" && surge != "0%"); overlaps {
		return slices.Compact([]int{0, old / 3, 2 * old / 3, old})
	}
	return []int{0}
}

// forScheduling returns a copy of a pod that fits on every node that the real one can reach.
func (w *workload) forScheduling(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	spec := &pod.Spec
	spec.Volumes, spec.ResourceClaims, spec.SchedulingGates = nil, nil, nil
	var tolerated []string
	if w.Kind == "DaemonSet" { // its controller adds these
		tolerated = []string{
			corev1.TaintNodeUnschedulable, corev1.TaintNodeDiskPressure, corev1.TaintNodeMemoryPressure, corev1.TaintNodePIDPressure, corev1.TaintNodeNetworkUnavailable,
		}
	}
	if spec.NodeName != "" { // it bypasses the scheduler, and the kubelet evicts pods to admit a critical one
		tolerated, spec.Affinity, spec.TopologySpreadConstraints = []string{""}, nil, nil
	}
	for _, key := range tolerated {
		spec.Tolerations = append(spec.Tolerations, corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists})
	}
	return pod
}
