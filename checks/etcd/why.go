package etcd

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// suspects are the facts that tell what a slow member waits for.
var suspects = []collectors.Any{etcd.FsyncLatency, etcd.CommitLatency, etcd.ProcessMetrics, etcd.DefragMetrics, etcd.SnapshotMetrics, cluster.Machines}

// fullShare is how busy a processor is that has nothing left (heuristic).
const fullShare = 0.9

// A bottleneck is the resource or operation that a slow member waits for.
type bottleneck struct {
	kind     bottleneckKind
	note     string // the evidence; with noBottleneck, the resources that were ruled out
	fastDisk string // with noBottleneck: the part of the note about the disk, if there were enough WAL fsyncs to show that they are fast
}

type bottleneckKind string

const (
	noBottleneck       bottleneckKind = ""
	diskBottleneck     bottleneckKind = "disk"
	cpuBottleneck      bottleneckKind = "cpu"
	defragBottleneck   bottleneckKind = "defrag"
	snapshotBottleneck bottleneckKind = "snapshot"
)

// findBottleneck looks for the bottleneck of a slow member in its own metrics.
func findBottleneck(p *checks.Pass, m collectors.Target) bottleneck {
	var well []string
	fastDisk := ""
	if d, gap := checks.Of(p, etcd.DefragMetrics, m); gap == nil && (d.Now || d.Before) {
		return bottleneck{kind: defragBottleneck, note: "a defragmentation is blocking the member"}
	}
	if s, gap := checks.Of(p, etcd.SnapshotMetrics, m); gap == nil && s.Applying > 0 {
		return bottleneck{kind: snapshotBottleneck, note: "the member is receiving a snapshot"}
	} else if gap == nil && s.Sending > 0 {
		return bottleneck{kind: snapshotBottleneck, note: "the member is sending a snapshot"}
	}
	for _, d := range []struct {
		what   string
		fact   *collectors.Fact[metrics.Latency]
		limits []checks.Limit
	}{{"WAL fsync", etcd.FsyncLatency, fsyncLimits}, {"backend commit", etcd.CommitLatency, commitLimits}} {
		l, gap := checks.Of(p, d.fact, m)
		if gap != nil {
			continue
		}
		j := judge(l, d.limits)
		if j.Basis != checks.OverWindow || j.Status == checks.Unknown {
			continue
		}
		if j.Status.Bad() {
			return bottleneck{kind: diskBottleneck, note: "the member's disk is slow (" + d.what + " p99 " + j.formatP99() + ")"}
		}
		// Too few syncs to call it slow are too few to call it quick.
		if d.fact == etcd.FsyncLatency && j.Status == checks.OK && !j.TooFew {
			fastDisk = "the member's disk is fast (WAL fsync p99 " + j.formatP99() + ")"
			well = append(well, fastDisk)
		}
	}
	if used, of, ok := processors(p, m); ok {
		if used >= fullShare*of {
			return bottleneck{kind: cpuBottleneck, note: "the member uses " + cores(used) + " of its " + cores(of) + " CPU cores"}
		}
		well = append(well, "etcd uses "+cores(used)+" of "+cores(of)+" CPU cores")
	}
	return bottleneck{note: strings.Join(well, ", and "), fastDisk: fastDisk}
}

func (b bottleneck) addTo(v *checks.Verdict) {
	if b.kind == noBottleneck {
		v.Note(checks.NoteDetail, "%s", b.note)
		return
	}
	v.Note(checks.NoteReason, "%s", b.note).Mark("short=" + string(b.kind))
}
