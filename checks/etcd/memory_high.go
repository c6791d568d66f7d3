package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed memory_high.md
var memoryHighDoc string

// MemoryHigh looks for members whose memory, the mapped database left out,
// fills their node.
var MemoryHigh = &checks.Check{
	ID:        "etcd-memory-high",
	Component: collectors.Etcd,
	Title:     "every etcd member leaves memory headroom on its node",
	Doc:       memoryHighDoc,
	Observes:  condition.MemoryHigh,
	Needs:     []collectors.Any{etcd.ProcessMetrics, etcd.DB, cluster.Machines},
	Remedies: []checks.Remedy{
		{
			Title:   "show watcher count, key count and heap size",
			Command: "{etcd-metrics} | grep -E '^etcd_debugging_mvcc_(watcher|keys)_total|^go_memstats_heap_inuse_bytes'",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "find the resources with the most objects",
			Command: "kubectl get --raw /metrics | grep -E '^apiserver_(storage|resource)_objects' | sort -k2 -g -r | head",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{memoryWarnAt},
	Run:        memoryHigh,
}

const (
	memoryWarn   = 0.5 // of the node's memory, the database left out (heuristic)
	memorySource = "heuristic"
)

var memoryWarnAt = checks.NewThreshold("warn", checks.InRatio, memoryWarn, "of the node's memory, excluding the mapped database", memorySource)

func memoryHigh(p *checks.Pass) {
	machines, gap := checks.One(p, cluster.Machines)
	for m, x := range checks.Each(p, etcd.ProcessMetrics) {
		node := machines[m.Node].Memory
		switch {
		case m.Node == "":
			p.Nothing(m, "uses %s of memory; its host is not a known node", checks.Bytes(int64(x.Memory)))
			continue
		case node <= 0:
			if gap == nil {
				gap = collectors.Gapf(collectors.Absent, "its node does not report memory capacity")
			}
			p.Unknown(m, gap).SawAmount(etcd.ProcessMetrics, "resident", checks.BytesOf(x.Memory), checks.NoLimit, "")
			continue
		}
		db, dbGap := checks.Of(p, etcd.DB, m)
		own, note := x.Memory, ""
		if dbGap == nil {
			own = max(0, x.Memory-float64(db.Size))
			note = " excluding the mapped database"
		}
		s := checks.OK
		if own > p.At(memoryWarnAt)*node {
			s = checks.Warning
		}
		// The resident size includes the mapped database, so its limit does too.
		limit := checks.BytesOf(p.At(memoryWarnAt)*node+x.Memory-own).As("%s of the node", checks.Percent(p.At(memoryWarnAt)))
		p.Judge(m, s, "memory usage is %s%s, %s of the node's %s", checks.Bytes(int64(own)), note, checks.Percent(own/node), checks.Bytes(int64(node))).
			SawAmount(etcd.ProcessMetrics, "resident", checks.BytesOf(x.Memory), limit, memorySource).
			Measure(condition.Used, own/node)
	}
}
