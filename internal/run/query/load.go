package query

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	patterns "github.com/ktriage/ktriage/checks/load"
	files "github.com/ktriage/ktriage/checks/offline"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/parse/audit"
	"github.com/ktriage/ktriage/internal/report/view/loadview"
	"github.com/ktriage/ktriage/internal/run"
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
	var audited *audit.Summary
	var logged logs.Tally
	if len(src.From) > 0 {
		snap = collectors.Collect(ctx, o.Source, snap.At, 0, collectors.Options{Recorder: spec.Recorder}, offline.Audit, logs.Seen).Snapshot
		logged, _ = logs.Seen.One(snap) // most inputs have no logs
		if summary, gap := offline.Audit.One(snap); gap == nil {
			audited, findings = &summary, append(findings, checks.RunWith(snap, auditChecks(), env.Config.Tuning)...)
		}
	}
	doc := loadview.New(o.Name, survey, audited, findings, opts.Limit, env.Connection)
	doc.AddLogs(logged, opts.Limit)
	return doc, keep()
}

func auditChecks() []*checks.Check {
	return slices.DeleteFunc(slices.Clone(files.All), func(c *checks.Check) bool {
		return !slices.Contains(c.Needs, collectors.Any(offline.Audit))
	})
}
