package run

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/load"
)

const (
	sampleSpan = 5 * time.Second
	// sampleSlack is the time for the requests between the rounds of sampling.
	sampleSlack = 5 * time.Second
)

// attribute samples the resources whose metrics are unusual, and runs the checks that name clients again.
// It takes no further sample if the watches inside the window leave those checks nothing to report.
func (s Spec) attribute(ctx context.Context, r Result) Result {
	// Rates from Prometheus need not be those of the present.
	if survey, gap := load.Attribution.One(r.Snapshot); gap != nil || !survey.Suspicious() || s.Past != nil {
		return Result{}
	}
	cs := slices.DeleteFunc(slices.Clone(r.Checks), func(c *checks.Check) bool {
		return !slices.Contains(c.Needs, collectors.Any(load.Attribution))
	})
	if survey := s.fromSteady(ctx, r.Snapshot); survey != nil {
		cleared := s.checkKnown(load.With(r.Snapshot, survey), cs)
		if !slices.ContainsFunc(cleared.Findings, func(f checks.Finding) bool { return f.Status.Bad() }) {
			return cleared
		}
	}
	survey, reads := s.investigate(ctx, r.Snapshot, load.Options{Span: sampleSpan})
	return s.checkKnown(load.With(r.Snapshot, survey).WithReads(load.Attribution, reads), cs)
}

// Investigate runs [load.Investigate] with the spec's source and recorder.
func (s Spec) Investigate(ctx context.Context, snap *collectors.Snapshot, o load.Options) *load.Survey {
	survey, _ := s.investigate(ctx, snap, o)
	return survey
}

func (s Spec) investigate(ctx context.Context, snap *collectors.Snapshot, o load.Options) (*load.Survey, []collectors.Read) {
	ctx, cancel := s.bound(ctx, load.MaxRounds*o.Span+sampleSlack)
	defer cancel()
	end := time.Now().Add(o.Span)
	src, opts := s.open(loadTag, sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		// Rates need the whole span, even if every watch was refused at once.
		if r.Verb == collectors.Scrape {
			if err := Sleep(ctx, time.Until(end)); err != nil {
				return nil, err
			}
		}
		return s.Source.Fetch(ctx, r)
	}))
	var mu sync.Mutex
	var reads []collectors.Read
	o.Recorder = opts.Recorder
	o.Source = sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		reply, err := src.Fetch(ctx, r)
		mu.Lock()
		defer mu.Unlock()
		reads = append(reads, collectors.ReadOf(r, collectors.AsGap(err, collectors.Unreachable)))
		return reply, err
	})
	survey := load.Investigate(ctx, snap, o)
	return survey, reads
}
