package run

import (
	"context"
	"encoding/json"

	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
)

// contents is one request, so that a capture holds the sums and not the keys behind them.
var contents = &collectors.Fact[load.Contents]{
	ID:      "etcd.contents",
	Targets: collectors.Single(collectors.Target{Component: collectors.Etcd}),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "config:etcd-contents"}}
	},
	Read: func(rs []collectors.Answered) (c load.Contents, err error) {
		err = json.Unmarshal(rs[0].Body, &c)
		return c, err
	},
}

// weigh reads what holds etcd's space, if that is short.
func (s Spec) weigh(ctx context.Context, r Result) (more Result) {
	if s.Node || s.Past != nil || !r.MayShow(etcdchecks.LacksSpace) || !etcdchecks.WorthWeighing(r.Snapshot) {
		return more
	}
	src, opts := s.open(contentsTag, sourceFunc(func(ctx context.Context, q collectors.Request) (*collectors.Reply, error) {
		reader, _ := etcdview.WhomToRead(r.Snapshot) // without one, the API server is asked
		weighing, cancel := context.WithTimeout(ctx, load.WeighTimeout)
		defer cancel()
		return answering(load.Weigh(weighing, r.Snapshot, s.Source, keyspace.Options{Addr: reader.Addr, Wait: Sleep})).Fetch(ctx, q)
	}))
	if c, gap := contents.One(collectors.Collect(ctx, src, s.Started, 0, opts, contents).Snapshot); gap == nil {
		more.Contents = &c
	}
	return more
}
