package run

import (
	"context"
	"time"

	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/annotate"
)

// A pass collects more after the primary collection. It revises nothing: that is for the judge.
type pass struct {
	// collect returns only what it observed, which is merged as the policy says.
	collect        func(Spec, context.Context, Result) Result
	policy         judge.Policy
	needsDiagnosis bool          // the problems so far tell it what to collect
	timeout        time.Duration // of a live pass; zero leaves it to the run's
}

// followUpTimeout bounds the delay of the report when a kubelet hangs. A working
// one serves a log in well under a second.
const followUpTimeout = 3 * time.Second

// passes run in this order. Each does nothing unless the result so far calls for it.
var passes = []pass{
	{collect: Spec.separateEtcds, policy: judge.Policy{Gaps: judge.KeepGaps, Replaces: judge.SameTarget}},
	{collect: Spec.awaitCompanion, policy: judge.SecondView},
	{collect: Spec.awaitProbe, policy: judge.Policy{Gaps: judge.KeepGaps, Replaces: judge.SameTarget}},
	{collect: Spec.reportEdits, policy: judge.Policy{Gaps: judge.DropGaps, Replaces: judge.SameTarget}},
	{collect: Spec.attribute, policy: judge.Policy{Gaps: judge.KeepGaps, Replaces: judge.SameCheck}}, // Investigate sets its own timeout
	{collect: Spec.auditLog, policy: judge.Policy{Gaps: judge.ExcuseNotAsked, Replaces: judge.SameCheck}},
	{collect: Spec.readEvents, policy: judge.Policy{Gaps: judge.DropGaps, Replaces: judge.SameCheck}, timeout: followUpTimeout},
	{collect: Spec.recall, timeout: storedTimeout},
	{collect: Spec.followUp, needsDiagnosis: true, timeout: followUpTimeout},
	{collect: Spec.askProxies, needsDiagnosis: true, timeout: followUpTimeout},
	{collect: Spec.examineOperators, needsDiagnosis: true, timeout: operatorsTimeout},
	{collect: Spec.weigh}, // sets its own timeout
	{collect: Spec.usage},
	{collect: Spec.activitiesForWorkstation, timeout: followUpTimeout},
}

// afterJudging are the passes that follow the final diagnosis, and so add no finding.
var afterJudging = []pass{{collect: Spec.activities, needsDiagnosis: true, timeout: followUpTimeout}}

// run takes the primary result of one viewpoint to its diagnosis.
func (s Spec) run(ctx context.Context, r Result) Result {
	r = s.judge().Decide(s.collect(ctx, r, passes))
	r = s.collect(ctx, s.origins(ctx, r), afterJudging)
	return annotate.Problems(s.judge(), r)
}

func (s Spec) collect(ctx context.Context, r Result, all []pass) Result {
	for _, p := range all {
		if p.needsDiagnosis {
			r = s.judge().Diagnose(r)
		}
		ctx, cancel := s.bound(ctx, p.timeout)
		r = r.Merge(p.collect(s, ctx, r), p.policy)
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
