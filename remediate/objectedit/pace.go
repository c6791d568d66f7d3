package objectedit

import (
	"slices"
	"strings"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/ktriage/ktriage/internal/model/ownership"
)

// A Pace says what else will test the cluster after an edit.
type Pace int

// The paces.
const (
	Alone       Pace = iota
	BeforeProof      // it is a step of a plan, which ends with the proof of its problem
	BeforeEdit       // the plan's next step edits an object too
)

// actingAtOnce are the kinds that decide on requests or on the placement of new pods. The API servers and the scheduler
// watch them, so a change takes effect within moments. It restarts no pod, which could crash later.
var actingAtOnce = []string{
	"ValidatingWebhookConfiguration", "MutatingWebhookConfiguration", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding",
	"MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding", "APIService", "FlowSchema", "PriorityLevelConfiguration",
	"ResourceQuota", "LimitRange", "Namespace", "StorageClass", "PriorityClass", "RuntimeClass", "Node",
	"CustomResourceDefinition", "PodDisruptionBudget",
}

// placementFields decide how many pods run and where, but not what their containers do.
var placementFields = slices.Concat(
	below("spec", "replicas minReadySeconds progressDeadlineSeconds strategy updateStrategy"),
	below(podSpec, "nodeSelector affinity tolerations topologySpreadConstraints schedulerName priorityClassName"),
	below(podSpec+".containers", "resources.requests"),
)

// holdTime returns how long all must stay well after a write, if there is no trouble from the start.
func (e *Edit) holdTime() time.Duration {
	switch {
	case e.Pace != Alone && e.Objects[0].onlyPauses(): // the outage goes on until the next step, whose owner is then watched
		return settle / 10
	case e.Pace == Alone, e.network != nil, slices.ContainsFunc(e.Objects, (*object).mayBePutBack):
		return settle
	case e.risksNoWorkingReplica(): // a container that exits at its start takes the kubelet up to two seconds to report
		return settle * 3 / 10
	case slices.ContainsFunc(e.Objects, (*object).mayActLate):
		return settle
	case e.Pace == BeforeEdit && !slices.ContainsFunc(e.Objects, (*object).stays): // without a webhook or policy, no further request fails
		return 0
	}
	return settle / 10
}

func (x *object) stays() bool { return x.After != nil }

// risksNoWorkingReplica reports whether the edit is of a workload, and cannot make a replica crash that worked before.
// A workload that was down still gets the long hold after a change of its limits, because an OOM kill often comes late.
func (e *Edit) risksNoWorkingReplica() bool {
	if e.rollout == nil {
		return false
	}
	x := e.last()
	fields := x.changedOutside(placementFields...)
	isLimit := func(field string) bool { return strings.Contains(field, ".resources") }
	startsStagedTemplate := workloadOf(x.After).releasesTemplate(e.rollout.old)
	onlyPlaces := len(fields) == 0 && !startsStagedTemplate
	wasDown := e.rollout.old.available() == 0 && len(e.rollout.nodes) == 0
	return onlyPlaces || (wasDown && !e.rollout.crashesLate && !slices.ContainsFunc(fields, isLimit))
}

// mayBePutBack reports whether the object has an owner that reconciles it. Helm acts only when someone runs it.
func (x *object) mayBePutBack() bool {
	tool := ownership.Of(meta(x.either())).Tool
	return tool != "" && tool != ownership.Helm
}

// mayActLate reports whether harm may show only after some seconds.
func (x *object) mayActLate() bool {
	m := meta(x.either())
	onlyGrants := x.Before == nil && m.GroupVersionKind().Group == rbacv1.GroupName
	return !onlyGrants && !slices.Contains(actingAtOnce, m.GetKind())
}
