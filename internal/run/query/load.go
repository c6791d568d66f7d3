package query

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	patterns "github.com/ktriage/ktriage/checks/load"
	"github.com/ktriage/ktriage/internal/load"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/view/loadview"
)

// LoadOptions are the options of ktriage load.
type LoadOptions struct {
	Resources []string // to sample even if they are idle
	Limit     int      // rows per table; 0 for all
	Record    string   // a capture file, or empty
}

// Load measures request rates for one window, then samples clients and objects for another.
func Load(ctx context.Context, env *run.Env, src run.Options, opts LoadOptions) (*loadview.Load, error) {
	o, err := env.Open(ctx, src)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	rec, keep, err := env.StartRecording(o, opts.Record)
	if err != nil {
		return nil, err
	}
	spec := run.Spec{Source: o.Source, Replay: o.Meta}
	if rec != nil {
		spec.Recorder = rec
	}
	snap := env.Collect(ctx, o, rec, slices.Concat(checks.Facts(patterns.All), load.DatabaseFacts, load.BalancerFacts())...)
	survey := spec.Investigate(ctx, snap, load.Options{Span: o.Window, Everything: true, Include: opts.Resources})
	findings := checks.RunWith(load.With(snap, survey), patterns.All, env.Config.Tuning)
	return loadview.New(o.Name, survey, findings, opts.Limit, env.Connection), keep()
}
