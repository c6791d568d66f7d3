package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/parse/offline"
	"github.com/ktriage/ktriage/internal/report"
)

// activities finds out what else ran, if a problem came and went. What cannot be read gives no lead and no unknown.
func (s Spec) activities(ctx context.Context, r Result) Result {
	if !slices.ContainsFunc(slices.Concat(r.Diagnosis.Problems, r.Diagnosis.Ended), report.WantsLeads) {
		return Result{}
	}
	return s.readActivities(ctx, r)
}

// activitiesForWorkstation reads them on a node that makes no diagnosis, and so cannot tell whether they are needed.
func (s Spec) activitiesForWorkstation(ctx context.Context, r Result) Result {
	if !s.onlyCollects() {
		return Result{}
	}
	return s.readActivities(ctx, r)
}

func (s Spec) readActivities(ctx context.Context, r Result) Result {
	found := activitiesIn(r.Snapshot)
	read := func(from collectors.Source, f *collectors.Fact[[]activity.Activity]) {
		src, opts := s.open(leadsTag, from)
		all, _ := f.One(collectors.Collect(ctx, src, s.Started, 0, opts, f).Snapshot)
		found = append(found, all...)
	}
	node := s.Companion
	if s.Node {
		node = s.Source
	}
	if node != nil && !s.NoFollowUp {
		read(node, activity.OnNode)
	}
	if !s.Node && !s.onlyCollects() {
		read(s.Source, activity.CronJobs)
	}
	if s.Replay != nil {
		read(s.Source, offline.Activities)
	}
	return Result{Activities: activity.Merge(found)}
}

func (Spec) mergeActivities(r Result) Result {
	r.Activities = activity.Merge(r.Activities)
	return r
}

// activitiesIn returns those in the logs and files that a pass read. The snapshot may be nil.
func activitiesIn(snap *collectors.Snapshot) (out []activity.Activity) {
	if snap == nil {
		return nil
	}
	tally, _ := logs.Seen.One(snap)
	for _, l := range tally.Logs {
		out = append(out, l.Activities...)
	}
	audited, _ := offline.Audit.One(snap)
	return append(out, audited.Clients...)
}
