package objectedit

import (
	"slices"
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
}

// holdTime returns how long all must stay well after a write, if there is no trouble from the start.
func (e *Edit) holdTime() time.Duration {
	switch {
	case e.Pace != Alone && e.Objects[0].onlyPauses(): // the outage goes on until the next step, whose owner is then watched
		return settle / 10
	case e.Pace == Alone, e.network != nil, slices.ContainsFunc(e.Objects, (*object).mayActLate):
		return settle
	case e.Pace == BeforeEdit && !slices.ContainsFunc(e.Objects, (*object).stays): // without a webhook or policy, no further request fails
		return 0
	}
	return settle / 10
}

func (x *object) stays() bool { return x.After != nil }

// mayActLate reports whether harm may show only after some seconds, or an owner may put the old content back by then.
func (x *object) mayActLate() bool {
	m := meta(x.either())
	tool := ownership.Of(m).Tool
	onlyGrants := x.Before == nil && m.GroupVersionKind().Group == rbacv1.GroupName
	return !(onlyGrants || slices.Contains(actingAtOnce, m.GetKind())) || (tool != "" && tool != ownership.Helm)
}
