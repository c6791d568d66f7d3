package host

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed disk_saturated.md
var diskSaturatedDoc string

// DiskSaturated checks that etcd's disk is not saturated.
var DiskSaturated = &checks.Check{
	ID:        "host-disk-saturated",
	Component: collectors.Host,
	Title:     "etcd's disk is not saturated",
	Doc:       diskSaturatedDoc,
	Observes:  condition.DiskSlow,
	Needs:     []collectors.Any{host.Nodes, host.Loads, host.Storage},
	Remedies: []checks.Remedy{
		{Title: "show which processes write to disk", Command: `pidstat -d 1 5`, Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "show per-disk latency and queue length", Command: `iostat -xd 1 5`, Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: diskSaturated,
}

// Source: node_exporter's mixin, NodeDiskIOSaturation, for 30 minutes.
const queueWarn = 10.0

func diskSaturated(p *checks.Pass) {
	t, io, ok := judgedDisk(p)
	if !ok {
		return
	}
	s := checks.OK
	if io.Queue > queueWarn && io.isBurst() {
		s = checks.Info
	} else if io.Queue > queueWarn {
		s = checks.Warning
	}
	p.Judge(t, s, "the average I/O queue length is %.1f, and the disk was %s utilised over %s",
		io.Queue, checks.Percent(io.Busy), checks.Seconds(io.seconds)).
		About(onNode(p, condition.RefDevice, io.device)).Note(checks.NoteDetail, "%s holds etcd's data", io.name).
		SawAmount(host.Loads, "queue", checks.CountOf(io.Queue).As("%.1f", io.Queue), checks.CountOf(queueWarn),
			"node-mixin NodeDiskIOSaturation").Number("queue", io.Queue)
}
