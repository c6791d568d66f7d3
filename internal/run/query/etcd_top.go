package query

import (
	"bytes"
	"context"
	"io"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// TopOptions describe a scan of etcd's key space.
type TopOptions struct {
	keyspace.Options
	FromMetrics bool   // use the API servers' metrics instead
	Record      string // file for a capture; may be empty
}

// EtcdTop measures size and write rate by resource, in a cluster, a capture or a database file.
func EtcdTop(ctx context.Context, env *run.Env, src run.Options, opts TopOptions) (*etcdview.Top, error) {
	if name, ok := databaseIn(src.From); ok && !opts.FromMetrics {
		if len(src.From) > 1 || opts.Record != "" {
			return nil, usererr.Usagef("--from %s: an etcd database cannot be combined with --record or another --from", name)
		}
		return topOfFile(ctx, src.Timeout, name, opts.Options)
	}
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
	doc := topOf(ctx, env, o, rec, opts, src.Etcd.Relay != nil)
	if err := keep(); err != nil {
		return nil, err
	}
	return doc, nil
}

// topOf scans etcd, or falls back to the API servers' metrics.
func topOf(ctx context.Context, env *run.Env, o *run.Origin, rec *capture.Recorder, opts TopOptions, isRelayed bool) *etcdview.Top {
	var why *collectors.Gap
	if !opts.FromMetrics {
		snap := env.Collect(ctx, o, rec, etcdview.TopFacts...)
		access, _ := etcd.HowReached.One(snap) // the member list needs it
		reader, gap := etcdview.WhomToRead(snap)
		if gap == nil {
			var u *keyspace.Usage
			opts.Addr, opts.Window = reader.Addr, o.Window
			if u, gap = scan(ctx, env, o, rec, opts.Options); gap == nil {
				return etcdview.NewTop(o.Name, reader, opts.Prefix, u)
			}
		}
		why = gap
		if access.LacksCertificate(gap) && !isRelayed {
			why = gap.With("read the keys on a control-plane node: ktriage etcd top --ssh")
			why.Detail = "this machine has no client certificate for etcd"
		}
	}
	return etcdview.NewStoreTop(env.Collect(ctx, o, rec, etcdview.StoreTopFacts...), o.Name, why)
}

// scan reads the keys, with its progress on standard error.
func scan(ctx context.Context, env *run.Env, o *run.Origin, rec *capture.Recorder, opts keyspace.Options) (*keyspace.Usage, *collectors.Gap) {
	opts.Wait = run.Sleep
	if o.Meta != nil {
		opts.Wait = func(context.Context, time.Duration) error { return nil }
	}
	var last time.Time
	opts.Progress = func(keys, bytes int64, at string) {
		if now := env.Now(); o.Meta == nil && now.Sub(last) > 200*time.Millisecond {
			env.ProgressNote("read %d keys (%s), now at %q", keys, checks.Bytes(bytes), at)
			last = now
		}
	}
	src := o.Source
	if rec != nil {
		src = recording{src, rec}
	}
	u, err := keyspace.Scan(ctx, src, opts)
	env.EraseProgress()
	return u, collectors.AsGap(err, collectors.Unreachable)
}

// A recording is a source that keeps what it answers.
type recording struct {
	collectors.Source
	rec *capture.Recorder
}

// Fetch answers as the source does. It reads the reply whole.
func (r recording) Fetch(ctx context.Context, q collectors.Request) (*collectors.Reply, error) {
	reply, err := r.Source.Fetch(ctx, q)
	if err != nil {
		r.rec.Record(q, 0, nil, nil, collectors.AsGap(err, collectors.Unreachable))
		return nil, err
	}
	defer reply.Body.Close()
	b, err := io.ReadAll(reply.Body)
	if err != nil {
		gap := collectors.AsGap(err, collectors.Malformed)
		r.rec.Record(q, 0, nil, nil, gap)
		return nil, gap
	}
	kept := *reply
	kept.Body = nil
	r.rec.Record(q, 0, &kept, b, nil)
	reply.Body = io.NopCloser(bytes.NewReader(b))
	return reply, nil
}
