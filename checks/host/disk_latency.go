package host

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

//go:embed disk_latency.md
var diskLatencyDoc string

// DiskLatency checks that etcd's disk has low latency.
var DiskLatency = &checks.Check{
	ID:        "host-disk-latency",
	Component: collectors.Host,
	Title:     "etcd's disk has low latency",
	Doc:       diskLatencyDoc,
	Observes:  condition.DiskSlow,
	Needs:     []collectors.Any{host.Nodes, host.Loads, host.Storage},
	Remedies: []checks.Remedy{
		{Title: "show per-disk latency and queue length", Command: `iostat -xd 1 5`, Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "show which processes write to disk", Command: `pidstat -d 1 5`, Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title:   "benchmark fdatasync; this adds load to the disk",
			Command: "{ktriage host fsync-test}", Role: checks.Inspect,
			Risk: checks.Disruptive,
		},
	},
	Run: diskLatency,
}

// Source: etcd's hardware guide, 10 ms for the 99th percentile of fdatasync; as a
// mean of all requests (project default).
const awaitWarn = 0.010

func diskLatency(p *checks.Pass) {
	etcdLatency(p)
	otherDisks(p)
}

// otherDisks tells of the disks that hold nothing of etcd's: there is no limit
// for them, but they say where a node waits.
func otherDisks(p *checks.Pass) {
	d, gap := checks.One(p, host.Storage)
	s, sgap := checks.One(p, host.Loads)
	if gap != nil || sgap != nil {
		return // which the verdict on etcd's disk has said
	}
	data, _ := d.Data()
	seen := []string{data.Device}
	for _, x := range d.Places {
		u, gap := diskOf(x, d, s)
		if gap != nil || x.Shares(data) || slices.Contains(seen, x.Device) {
			continue
		}
		seen = append(seen, x.Device)
		st := checks.OK
		if u.Ops >= fewOps && u.Await > awaitWarn {
			st = checks.Info
		}
		v := p.Judge(placeNamed(p, x.Device), st, "I/O takes %s on average (await)", checks.Seconds(u.Await)).About(onNode(p, condition.RefDevice, u.device))
		u.noteTraffic(v).Note(checks.NoteDetail, "the disk holds %s", checks.List(append([]string{x.What}, u.shared...), 4)).
			SawAmount(host.Loads, "await", checks.SecondsOf(u.Await), checks.NoLimit, "")
	}
}

func etcdLatency(p *checks.Pass) {
	t, io, ok := judgedDisk(p)
	if !ok {
		return
	}
	disk := onNode(p, condition.RefDevice, io.device)
	if io.Ops < fewOps {
		v := p.OK(t, "too few requests to %s (%s) to measure latency: %.0f in %s", io.name, io.kind, io.Ops, checks.Seconds(io.seconds))
		io.noteFaults(v).About(disk).SawAmount(host.Loads, "requests", checks.CountOf(io.Ops), checks.NoLimit, "")
		return
	}
	s, diagnosis := checks.OK, "latency is normal"
	switch {
	case io.Await > awaitWarn && io.isBurst():
		s, diagnosis = checks.Info, "short I/O burst"
	case io.Await > awaitWarn:
		s, diagnosis = checks.Warning, "slow disk"
	}
	v := p.Judge(t, s, "%s: await is %s on the disk with etcd's data (threshold %s)", diagnosis, checks.Seconds(io.Await), checks.Seconds(awaitWarn)).About(disk)
	io.noteTraffic(io.noteFaults(v)).
		SawAmount(host.Loads, "await", checks.SecondsOf(io.Await), checks.SecondsOf(awaitWarn),
			"etcd hardware guide: 10 ms for fdatasync")
	v.Number("await", io.Await)
	if io.busiest != "" {
		v.Saw(host.Loads, "writes most", io.busiest, "", "")
	}
}
