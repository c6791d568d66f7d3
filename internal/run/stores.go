package run

import (
	"context"
	"path"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/logs"
)

// storeWindow is short because it adds to the run's. It is enough for a leader to notice a silent follower.
const storeWindow = 3 * time.Second

// separateEtcds runs the etcd checks on each etcd of --etcd-servers-overrides.
func (s Spec) separateEtcds(ctx context.Context, r Result) (more Result) {
	stores, _ := etcd.OverrideTargets(r.Snapshot)
	if len(stores) == 0 || s.Replay == nil && s.EtcdStore == nil {
		return more
	}
	more.Checks = slices.DeleteFunc(slices.Clone(r.Checks), func(c *checks.Check) bool {
		return c.Component != collectors.Etcd || logs.ReadBy(c.Needs) || len(etcd.PerStore(c.Needs)) == 0
	})
	if len(more.Checks) == 0 {
		return more
	}
	for _, store := range stores {
		for _, f := range s.separateEtcd(ctx, r.Snapshot, store.Name, more.Checks) {
			f.Target.Name = path.Join(store.Name, f.Target.Name)
			f.Marks = append(slices.Clone(f.Marks), etcd.StoreMark+"="+store.Name)
			more.Findings = append(more.Findings, f)
		}
	}
	return more
}

// separateEtcd returns no finding if the run has no way to that etcd; etcd-nospace-alarm then says so.
func (s Spec) separateEtcd(ctx context.Context, main *collectors.Snapshot, store string, cs []*checks.Check) []checks.Finding {
	var view collectors.Source
	if s.Replay == nil {
		var done func()
		view, done = s.EtcdStore(store)
		defer done()
	}
	src, opts := s.open(storeTag+tag(store), view)
	facts := checks.Facts(cs)
	opts.Known = main.Without(etcd.PerStore(facts)...)
	c := collectors.Collect(ctx, src, s.Started, 0, opts, etcd.Members)
	if a, _ := etcd.HowReached.One(c.Snapshot); a.Store != store {
		return nil // evidence, or a capture without this pass
	}
	if _, gap := etcd.Members.One(c.Snapshot); gap != nil && gap.Kind != collectors.ConnRefused {
		return nil
	}
	return s.check(c.More(ctx, storeWindow, facts...), cs).Findings
}
