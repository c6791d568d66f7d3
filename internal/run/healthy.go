package run

import (
	"context"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

// withHealthy returns the run's source, which also answers with its record of a healthy run. A replay that is given none has its capture's.
func (s Spec) withHealthy() collectors.Source {
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		switch {
		case r.URL == healthy.URL && s.Healthy != nil && s.isOf(ctx, s.Healthy.Server):
			return answering(s.Healthy).Fetch(ctx, r)
		case r.URL == healthy.URL && (s.Replay == nil || s.Loose || s.Forgetful):
			return nil, collectors.Gapf(collectors.OutOfScope, "no healthy run is recorded")
		}
		return s.Source.Fetch(ctx, r)
	})
}

// isOf reports whether the run's cluster can be the one with that API server, which may be empty.
func (s Spec) isOf(ctx context.Context, server string) bool {
	if server == "" {
		return true
	}
	src := s.Source
	if s.Node && s.Companion != nil {
		src, _ = s.open(companionTag, s.Companion)
	}
	own, _ := cluster.HowReached.One(collectors.Collect(ctx, src, s.Started, 0, collectors.Options{}, cluster.HowReached).Snapshot)
	return own.Server == "" || redact.Output(own.Server) == redact.Output(server)
}
