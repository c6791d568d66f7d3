package etcd

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed slow_read_index.md
var slowReadIndexDoc string

// SlowReadIndex looks for members whose consistent reads wait for the leader.
var SlowReadIndex = &checks.Check{
	ID:        "etcd-slow-read-index",
	Component: collectors.Etcd,
	Title:     "etcd's linearizable reads are confirmed quickly",
	Doc:       slowReadIndexDoc,
	Observes:  condition.EtcdSlow,
	Needs:     slices.Concat([]collectors.Any{etcd.ReadIndexes}, suspects, demand),
	Remedies: []checks.Remedy{
		{Title: "check that all members agree on the leader", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
		{Title: "on the leader's node, check CPU usage and I/O wait", Command: "{load}", Risk: checks.ReadOnly, Where: effect.Described},
	},
	Run: slowReadIndex,
}

const readIndexSource = "etcd: a read index that takes over 1s counts as slow" // server/etcdserver/v3_server.go, retried every 500ms

func slowReadIndex(p *checks.Pass) {
	for m, x := range checks.Each(p, etcd.ReadIndexes) {
		if !x.Slow.Watched {
			p.Unknown(m, collectors.Gapf(collectors.NotAsked, "%.0f slow ReadIndex requests since startup; current rate unknown: %s", x.Slow.Total, x.Slow.Why))
			continue
		}
		in := "in " + checks.Seconds(x.Slow.Elapsed)
		if n := x.Slow.Delta + x.Failed.Delta; n == 0 {
			p.OK(m, "no slow ReadIndex requests %s; %.0f since startup", in, x.Slow.Total)
			continue
		}
		why, mark := short(p, m)
		v := marked(p.Warn(m, "slow linearizable reads: ReadIndex took over a second %s %s and failed %s%s", checks.Times(x.Slow.Delta), in, checks.Times(x.Failed.Delta), why), mark).
			Saw(etcd.ReadIndexes, "slow", fmt.Sprintf("%.0f", x.Slow.Delta), "0", readIndexSource).
			Saw(etcd.ReadIndexes, "failed", fmt.Sprintf("%.0f", x.Failed.Delta), "0", readIndexSource).
			Number("slow", x.Slow.Delta).Number("failed", x.Failed.Delta)
		loaded(p, v, m)
	}
}
