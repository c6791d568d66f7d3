package run

import (
	"context"
	"time"
)

// A pass is a step after the primary collection. It either collects or revises.
type pass struct {
	// collect returns only what it observed, which is merged as the policy says.
	collect func(Spec, context.Context, Result) Result
	policy  policy
	// revise returns the whole result, changed.
	revise func(Spec, context.Context, Result) Result

	diagnosis bool          // it reads Result.Diagnosis
	timeout   time.Duration // of a live pass; zero leaves it to the run's
}

// followUpTimeout bounds the delay of the report when a kubelet hangs. A working
// one serves a log in well under a second.
const followUpTimeout = 3 * time.Second

// passes run in this order. Each does nothing unless the result so far calls for it.
var passes = []pass{
	{collect: Spec.separateEtcds, policy: policy{keepGaps, sameTarget}},
	{collect: Spec.awaitCompanion, policy: secondView},
	{revise: Spec.nameLocalLogs},
	{collect: Spec.awaitProbe, policy: policy{keepGaps, sameCheck}},
	{collect: Spec.reportEdits, policy: policy{dropGaps, sameTarget}},
	{collect: Spec.attribute, policy: policy{keepGaps, sameCheck}}, // Investigate sets its own timeout
	{collect: Spec.auditLog, policy: policy{excuseNotAsked, sameCheck}},
	{collect: Spec.readEvents, policy: policy{dropGaps, sameCheck}, timeout: followUpTimeout},
	{revise: Spec.recall, timeout: storedTimeout},
	{revise: Spec.followUp, diagnosis: true, timeout: followUpTimeout},
	{collect: Spec.askProxies, policy: secondView, diagnosis: true, timeout: followUpTimeout},
	{revise: Spec.refute},
	{collect: Spec.compareRoutes, policy: policy{dropGaps, sameCheck}},
	{revise: Spec.endEffects, diagnosis: true},
	{revise: Spec.weigh}, // sets its own timeout
	{revise: Spec.isolate},
	{revise: Spec.blameChanges},
	{revise: Spec.groupPending},
	{revise: Spec.nameUsers, diagnosis: true},
	{revise: Spec.origins, diagnosis: true, timeout: followUpTimeout},
	{revise: Spec.describeSuspects, diagnosis: true},
	{revise: Spec.activities, diagnosis: true, timeout: followUpTimeout},
}

// run takes a result through passes, and diagnoses it.
func (s Spec) run(ctx context.Context, r Result, passes ...pass) Result {
	for _, p := range passes {
		if p.diagnosis {
			r = s.diagnosed(r)
		}
		ctx, cancel := s.bound(ctx, p.timeout)
		if p.collect != nil {
			r = r.merge(p.collect(s, ctx, r), p.policy)
		} else {
			r = p.revise(s, ctx, r)
		}
		cancel()
	}
	return s.diagnosed(r)
}

// bound limits a live pass. A replay reads what was captured.
func (s Spec) bound(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if s.Replay != nil || timeout == 0 {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, timeout)
}
