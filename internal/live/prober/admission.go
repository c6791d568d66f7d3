package prober

import (
	"context"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// ownerNotFound is the error of a webhook that reads the owner of a pod, as Kueue's does. That of a dry run does not exist.
var ownerNotFound = lazyregexp.New(`(?i)replicasets?\.apps .* not found`)

// tryPod makes a dry run of the pod, and returns an error unless the Deployment may be created. The ReplicaSet controller would
// retry a refused pod, which shows in its metrics as trouble. An error that the controller would get too fails pod creation.
func (p *probe) tryPod(ctx context.Context, t corev1.PodTemplateSpec) error {
	o := corev1.Pod{ObjectMeta: t.ObjectMeta, Spec: t.Spec}
	o.Name = p.name
	// Some policies refuse pods without a controller.
	o.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: p.name, UID: "dry-run", Controller: new(true)}}
	var admitted corev1.Pod
	var lastErr error
	err := p.retry(ctx, func() error {
		dryRun := p.path(pods) + "?dryRun=All"
		lastErr = p.api.do(ctx, http.MethodPost, dryRun, o, &admitted)
		if lastErr != nil && ownerNotFound().MatchString(lastErr.Error()) {
			o.OwnerReferences = nil
			lastErr = p.api.do(ctx, http.MethodPost, dryRun, o, &admitted)
		}
		return lastErr
	})
	// Such as a missing ServiceAccount, or a webhook that is down.
	failsForAnyClient := hasCode(lastErr, http.StatusInternalServerError) || (hasCode(lastErr, http.StatusForbidden) && !canary.Forbidden(lastErr.Error()))
	switch {
	case err == nil:
		return p.placement.checkAdmitted(admitted.Spec)
	case outcome(err) == canary.Refused:
		return err
	case failsForAnyClient:
		p.podFailure = failf("in a dry run, %v", lastErr)
		return skipf("the dry run of ktriage's test pod failed")
	}
	return skipf("without a dry run of its pod, it is not known whether ktriage's test pod could preempt another: %v", err)
}

// checkAdmitted returns an error if a dry run shows a pod or a pod template that could disturb the cluster.
func (at placement) checkAdmitted(pod corev1.PodSpec) error {
	if pod.NodeName != "" || !confined(pod, at.nodes) {
		return skipf("admission changes the test pod's node or node affinity, so it could preempt a pod or cause a scale-up")
	}
	return at.checkScheduling(pod)
}

func (at placement) checkScheduling(pod corev1.PodSpec) error {
	if pod.SchedulerName != "" && pod.SchedulerName != corev1.DefaultSchedulerName {
		return skipf("admission gives ktriage's test pod to the scheduler %s, which could preempt a pod or add a node for it", pod.SchedulerName)
	}
	if at.couldPreempt(pod) {
		return skipf("admission gives ktriage's test pod the priority of class %q, so it could preempt a pod; use a --probe-namespace that is exempt", pod.PriorityClassName)
	}
	return nil
}

func (at placement) couldPreempt(pod corev1.PodSpec) bool {
	if pod.Priority == nil { // admission resolves the class only in a pod
		return pod.PriorityClassName != at.priorityClass
	}
	neverPreempts := pod.PreemptionPolicy != nil && *pod.PreemptionPolicy == corev1.PreemptNever
	return !neverPreempts && *pod.Priority > at.harmlessPriority
}

// checkStored returns an error if the canary must be deleted at once: a webhook can treat the controller's pod differently from
// the dry run. It records a preemption that has already begun.
func (p *probe) checkStored(o corev1.Pod) error {
	// The scheduler also nominates a node for a pod that it is about to bind.
	if o.Status.NominatedNodeName != "" && kube.PodCondition(&o, corev1.PodScheduled).Reason == corev1.PodReasonUnschedulable {
		p.result.PreemptedOn = o.Status.NominatedNodeName
		return skipf("the scheduler began to preempt pods on node %s for ktriage's test pod", p.result.PreemptedOn)
	}
	if o.Spec.NodeName != "" {
		return nil
	}
	return p.placement.checkScheduling(o.Spec)
}

// confined reports whether each term of a pod's required node affinity names one of the nodes.
func confined(pod corev1.PodSpec, nodes []string) bool {
	if pod.Affinity == nil || pod.Affinity.NodeAffinity == nil || pod.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return false
	}
	for _, term := range pod.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		if !slices.ContainsFunc(term.MatchFields, func(f corev1.NodeSelectorRequirement) bool {
			return f.Operator == corev1.NodeSelectorOpIn && len(f.Values) == 1 && slices.Contains(nodes, f.Values[0])
		}) {
			return false
		}
	}
	return true
}
