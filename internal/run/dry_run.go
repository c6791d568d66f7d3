package run

import (
	"context"
	"strings"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/dryrun"
	"github.com/ktriage/ktriage/internal/judge/annotate"
	"github.com/ktriage/ktriage/internal/live/prober"
)

// dryRuns returns the source that makes the dry runs of a live cluster.
func dryRuns(config func() (*rest.Config, error)) collectors.Source {
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		conf, err := config()
		if err != nil {
			return nil, collectors.AsGap(err, collectors.Unreachable)
		}
		answer, err := prober.TryJobFinalizer(ctx, conf, strings.TrimPrefix(r.URL, dryrun.Scheme))
		if err != nil {
			return nil, collectors.AsGap(err, collectors.Unreachable)
		}
		return answering(answer).Fetch(ctx, r)
	})
}

// dryRunner makes the run's dry runs, or reads those in its capture.
func (s Spec) dryRunner(ctx context.Context) annotate.DryRunner {
	return func(f *collectors.Fact[dryrun.Answer]) *dryrun.Answer {
		if s.DryRuns == nil && (s.Replay == nil || s.Loose) {
			return nil
		}
		ctx, cancel := s.bound(ctx, followUpTimeout/2) // a slow webhook must leave time to read the origins
		defer cancel()
		src, opts := s.open(originsTag, s.DryRuns)
		answer, gap := f.One(collectors.Collect(ctx, src, s.Started, 0, opts, f).Snapshot)
		if gap != nil {
			return nil
		}
		return &answer
	}
}
