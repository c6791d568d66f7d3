package query

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run"
)

// EtcdStatus queries every member. With hash, it also compares their data.
func EtcdStatus(ctx context.Context, env *run.Env, src run.Options, hash bool) (*etcdview.Status, error) {
	o, err := env.Open(ctx, src)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	speed := []*checks.Check{etcd.WALFsyncSlow, etcd.BackendCommitSlow, etcd.PeerRTTHigh, etcd.ApplySlow}
	facts := slices.Concat(etcdview.StatusFacts, checks.Facts(speed))
	// It only adds a remark to their findings, and is not worth a scrape of every API server.
	facts = slices.DeleteFunc(facts, func(f collectors.Any) bool { return f == apiserver.StoreDemand })
	deep := []*checks.Check{etcd.HashDivergence}
	if hash {
		facts = slices.Concat(facts, checks.Facts(deep))
	}
	snap := env.Collect(ctx, o, nil, facts...)
	var findings []checks.Finding
	if hash {
		findings = checks.Run(snap, deep)
	}
	doc := etcdview.NewStatus(snap, o.Name, hash, findings)
	if !doc.Answered() {
		doc.AddStore(env.Collect(ctx, o, nil, etcdview.StoreFacts...))
	}
	doc.Conclude(checks.RunWith(snap, speed, env.Config.Tuning))
	etcdview.ConnectGaps(env.Connection, doc.Gaps)
	return doc, nil
}
