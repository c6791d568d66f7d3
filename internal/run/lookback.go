package run

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/lookback"
	"github.com/ktriage/ktriage/internal/model/timeline"
	"github.com/ktriage/ktriage/internal/report"
)

// recall reads from counters and objects what happened before the window. A run looks
// back at least to the previous one, so that nothing falls between the two.
func (s Spec) recall(ctx context.Context, r Result) Result {
	if s.Loose {
		return Result{}
	}
	src, opts := s.open(lookBackTag, answering(lookback.Start{Seconds: s.LookBack.Seconds(), Previous: s.Previous}))
	start, _ := lookback.Given.One(collectors.Collect(context.WithoutCancel(ctx), src, s.Started, 0, opts, lookback.Given).Snapshot)
	since := s.Started.Add(-cmp.Or(s.LookBack, seconds(start.Seconds), lookback.Default))
	if at := start.Previous.At(); !at.IsZero() && at.Before(since) {
		since = at
	}
	if s.Node && start.Previous == nil { // a node has no counters; its logs tell the past
		return Result{}
	}
	state := start.Previous.AdvanceStored(since, s.stored(ctx, r.Snapshot, since), lookback.Read(r.Snapshot)).Observe(r.Snapshot, since)
	return Result{LookBack: &report.LookBack{Since: since.UTC().Truncate(time.Second), State: state}}
}

// lookBack dates what was recalled by the logs that were read, and adds it to the findings.
// Slight ones are for the caller to add if they belong to a problem.
func (s Spec) lookBack(r Result, read *collectors.Snapshot) (_ Result, slight []checks.Finding) {
	if r.LookBack == nil {
		return r, nil
	}
	past := *r.LookBack
	var tally logs.Tally
	for _, snap := range []*collectors.Snapshot{cmp.Or(read, r.Snapshot), s.companionResult().Snapshot} {
		if snap != nil {
			t, _ := logs.Seen.One(snap)
			tally.Logs = append(tally.Logs, t.Logs...)
		}
	}
	limit := s.Started.Sub(past.Since) + s.Timeout
	dated := past.State.Date(tally, limit)
	past.State, past.Undated = dated.SplitUndated(limit)
	past.Undated = append(past.Undated, dated.Unlogged(tally, past.Since)...)
	r.Findings, slight = past.State.Findings(r.Snapshot, r.Findings, past.Since)
	r.Findings = s.reworded(r.Findings)
	r.LookBack = &past
	return r, slight
}

func isRecalled(f checks.Finding) bool { return f.Has(timeline.Recalled) }

// dropEarlierEffects drops the recalled effects of trouble that goes on. Its present effects say more. The same fault on
// another instance is no effect, and stays.
func (Spec) dropEarlierEffects(r Result) Result {
	r.Findings = slices.DeleteFunc(slices.Clone(r.Findings), func(f checks.Finding) bool {
		is := func(s diagnose.Symptom) bool { return sameRecalled(f)(s.Finding) }
		return f.Observation.Ended() && slices.ContainsFunc(r.Diagnosis.Problems, func(p diagnose.Problem) bool {
			isOtherInstance := f.Observation.Kind == p.Root.Observation.Kind && f.Target.Node != p.Root.Target.Node
			return !p.Root.Observation.Over() && !isOtherInstance && slices.ContainsFunc(p.Symptoms, is)
		})
	})
	return r
}

// hasCause reports whether a slight finding is the effect of one that is not slight. It is too small to be a cause itself.
func hasCause(f checks.Finding, slight []checks.Finding, d diagnose.Diagnosis) bool {
	return slices.ContainsFunc(slices.Concat(d.Problems, d.Ended), func(p diagnose.Problem) bool {
		return !slices.ContainsFunc(slight, sameRecalled(p.Root)) && slices.ContainsFunc(p.Findings(), sameRecalled(f))
	})
}

func sameRecalled(f checks.Finding) func(checks.Finding) bool {
	return func(g checks.Finding) bool {
		return isRecalled(f) && isRecalled(g) && g.Check == f.Check && g.Target.Is(f.Target)
	}
}
