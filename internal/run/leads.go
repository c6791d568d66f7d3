package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/model/activity"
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
	found := judge.ActivitiesIn(r.Snapshot)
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
