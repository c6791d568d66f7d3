package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/sibling"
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

// lastHealthy returns the newest record that a viewpoint was given, or nil.
func (r Result) lastHealthy() (last *healthy.Record) {
	objects := r.recordedObjects()
	for _, view := range r.viewpoints() {
		if given, gap := healthy.Given.One(view); gap == nil && !given.IsOfAnotherCluster(objects) {
			last = healthy.Newest(last, given)
		}
	}
	return last
}

// recordedObjects returns the API objects of the viewpoint that could list the most kinds.
func (r Result) recordedObjects() (most healthy.Setup) {
	for _, view := range r.viewpoints() {
		if s, _ := healthy.Objects.One(view); len(s.Kinds) > len(most.Kinds) {
			most = s
		}
	}
	return most
}

// setup returns how the cluster is set up, as far as the run saw it.
func (r Result) setup() healthy.Setup {
	s := r.recordedObjects()
	s.Parts = append(slices.Clone(s.Parts), sibling.Read(r.entities()).Parts()...)
	customized := map[string]map[string]string{} // by object and setting
	for _, f := range r.Findings {
		if x, _ := setup.SuspectOf(f); x.Content != "" && x.Edit != setup.Touched {
			if customized[x.Object] == nil {
				customized[x.Object] = map[string]string{}
			}
			customized[x.Object][x.Setting] = x.Content
		}
	}
	for i, p := range s.Parts {
		s.Parts[i].Customized = customized[p.Kind+" "+p.Name]
	}
	return s
}
