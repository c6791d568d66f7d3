package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/judge"
)

// auditLog runs the audit checks on the log of the local node's API server.
func (s Spec) auditLog(ctx context.Context, _ Result) Result {
	node := s.Companion
	if s.Node {
		node = s.Source
	}
	cs := slices.DeleteFunc(slices.Clone(s.Checks), func(c *checks.Check) bool {
		return !slices.Contains(c.Needs, collectors.Any(offline.Audit))
	})
	if node == nil || s.NoFollowUp || len(cs) == 0 {
		return Result{}
	}
	src, opts := s.open(auditTag, sourceFunc(func(ctx context.Context, q collectors.Request) (*collectors.Reply, error) {
		if q.URL == offline.URL {
			q.URL = offline.NodeURL
		}
		return node.Fetch(ctx, q)
	}))
	snap := collectors.Collect(ctx, src, s.Started, 0, opts, offline.Audit).Snapshot
	if _, gap := offline.Audit.One(snap); gap != nil {
		return Result{} // auditing is off, or the capture predates this pass
	}
	return Result{Checks: cs, Findings: s.check(snap, cs).Findings, Activities: judge.ActivitiesIn(snap)}
}
