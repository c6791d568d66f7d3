package run

import (
	"context"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/annotate"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/trace"
)

// origins traces each problem to the configuration behind it, which decides the steps for Pending pods.
func (s Spec) origins(ctx context.Context, r Result) Result {
	ctx, cancel := s.bound(ctx, followUpTimeout)
	defer cancel()
	t := s.tracer(ctx, r.Snapshot)
	r = annotate.TraceFinalizers(s.judge(), r, t, s.dryRunner(ctx))
	r.Pending = pending.Read(r.Snapshot, pending.ReadSchedulers(r.Snapshot), nil, -1)
	r.Origins = map[diagnose.Hop][]origin.Origin{}
	for _, p := range r.Diagnosis.Problems {
		r.Origins[diagnose.Hop{Check: p.Root.Check, Target: p.Root.Target}] = t.Problem(p, r.Pending.Groups)
	}
	r = annotate.TracePods(r, t)
	if s.Recorder != nil {
		t.Table(&r.Pending) // for ktriage pending --from
	}
	return r
}

// takerTimeout is longer than that of other follow-ups, because the taker slows the API down.
const takerTimeout = 10 * time.Second

// traceTakers reads the workload of a pod that takes etcd's disk. Only the result of all viewpoints names that pod.
func (s Spec) traceTakers(ctx context.Context, r Result, own *collectors.Snapshot) Result {
	ctx, cancel := s.bound(ctx, takerTimeout)
	defer cancel()
	s.oneOfSeveral = false
	return annotate.TraceTakers(s.judge(), r, s.tracer(ctx, own))
}

// TracePending adds the origins to a table of pending pods.
func (o *Origin) TracePending(ctx context.Context, snap *collectors.Snapshot, table *pending.Table) {
	s := Spec{Source: o.Source, Replay: o.Meta}
	ctx, cancel := s.bound(ctx, followUpTimeout)
	defer cancel()
	s.tracer(ctx, snap).Table(table)
}

func (s Spec) tracer(ctx context.Context, snap *collectors.Snapshot) *trace.Tracer {
	src, opts := s.open(originsTag, s.Source)
	if s.Replay == nil {
		return trace.New(ctx, src, opts, snap)
	}
	// The pass captured one pod of each group. The others are in the list of pending pods.
	anyPod := sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		reply, err := src.Fetch(ctx, r)
		if k, _ := objects.ForPath(strings.TrimPrefix(r.URL, "kube:")); err != nil && k.Name == "Pod" {
			r.URL = pods.Pending.Ask(snap, pods.All)[0].URL
			return s.Source.Fetch(ctx, r)
		}
		return reply, err
	})
	return trace.New(ctx, anyPod, opts, snap)
}
