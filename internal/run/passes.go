package run

import (
	"context"
	"slices"
	"time"
)

// A pass collects more after the primary collection. It revises nothing: that is for the [judging] sequence.
type pass struct {
	// collect returns only what it observed, which is merged as the policy says.
	collect func(Spec, context.Context, Result) Result
	policy  policy
	aim     aim
	timeout time.Duration // of a live pass; zero leaves it to the run's
}

// An aim is what tells a pass what to collect.
type aim int

const (
	atFindings aim = iota
	atSuspects     // the diagnosis of what was observed so far
	atProblems     // the final diagnosis, so its findings come too late
)

// followUpTimeout bounds the delay of the report when a kubelet hangs. A working
// one serves a log in well under a second.
const followUpTimeout = 3 * time.Second

// passes run in this order. Each does nothing unless the result so far calls for it.
var passes = []pass{
	{collect: Spec.separateEtcds, policy: policy{keepGaps, sameTarget}},
	{collect: Spec.awaitCompanion, policy: secondView},
	{collect: Spec.awaitProbe, policy: policy{keepGaps, sameTarget}},
	{collect: Spec.reportEdits, policy: policy{dropGaps, sameTarget}},
	{collect: Spec.attribute, policy: policy{keepGaps, sameCheck}}, // Investigate sets its own timeout
	{collect: Spec.auditLog, policy: policy{excuseNotAsked, sameCheck}},
	{collect: Spec.readEvents, policy: policy{dropGaps, sameCheck}, timeout: followUpTimeout},
	{collect: Spec.recall, timeout: storedTimeout},
	{collect: Spec.followUp, aim: atSuspects, timeout: followUpTimeout},
	{collect: Spec.askProxies, aim: atSuspects, timeout: followUpTimeout},
	{collect: Spec.weigh}, // sets its own timeout
	{collect: Spec.usage},
	{collect: Spec.activitiesForWorkstation, timeout: followUpTimeout},
	{collect: Spec.origins, aim: atProblems, timeout: followUpTimeout},
	{collect: Spec.activities, aim: atProblems, timeout: followUpTimeout},
}

// run takes the primary result of one viewpoint to its diagnosis.
func (s Spec) run(ctx context.Context, r Result) Result {
	r = s.judge(s.collect(ctx, r, atFindings, atSuspects), judging)
	return s.judge(s.collect(ctx, r, atProblems), describing)
}

func (s Spec) collect(ctx context.Context, r Result, aims ...aim) Result {
	for _, p := range passes {
		if !slices.Contains(aims, p.aim) {
			continue
		}
		if p.aim != atFindings {
			r = s.diagnosed(r)
		}
		ctx, cancel := s.bound(ctx, p.timeout)
		r = r.merge(p.collect(s, ctx, r), p.policy)
		cancel()
	}
	return r
}

// bound limits a live pass. A replay reads what was captured.
func (s Spec) bound(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if s.Replay != nil || timeout == 0 {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, timeout)
}
