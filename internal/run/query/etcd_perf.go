package query

import (
	"context"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run"
)

// EtcdPerf measures etcd latency without writing. record names a capture file, or is empty.
func EtcdPerf(ctx context.Context, env *run.Env, src run.Options, series *collectors.Fact[etcd.Series],
	record string) (*etcdview.Perf, error) {
	o, err := env.Open(ctx, src)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	rec, keep, err := env.StartRecording(o, record)
	if err != nil {
		return nil, err
	}
	doc := etcdview.NewPerf(env.Collect(ctx, o, rec, etcdview.PerfFacts(series)...), o.Name, series, false)
	if err := keep(); err != nil {
		return nil, err
	}
	etcdview.ConnectGaps(env.Connection, doc.Gaps)
	return doc, nil
}
