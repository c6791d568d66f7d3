package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed snapshot_fsync_slow.md
var snapshotFsyncSlowDoc string

// SnapshotFsyncSlow looks for members that take long to write snapshots of the
// database.
var SnapshotFsyncSlow = &checks.Check{
	ID:        "etcd-snapshot-fsync-slow",
	Component: collectors.Etcd,
	Title:     "etcd members write snapshots of their database quickly",
	Doc:       snapshotFsyncSlowDoc,
	Observes:  condition.MemberLagging,
	Needs:     []collectors.Any{etcd.SnapshotMetrics},
	Remedies: []checks.Remedy{
		{Title: "find other processes writing to the disk", Command: "{disk-io}", Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "show the database size", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{snapshotSlowAt},
	Run:        snapshotFsyncSlow,
}

const (
	snapshotSlow   = 10.0 // seconds (heuristic)
	snapshotSource = "heuristic"
	// snapshotRatio is the share that must be slower: snapshots are few, so
	// that one of ten is asked for instead of one of a hundred.
	snapshotRatio = 0.1
)

var snapshotLimits = []checks.Limit{{At: snapshotSlowAt, Seconds: snapshotSlow, Share: snapshotRatio, Status: checks.Warning, Source: snapshotSource}}

var snapshotSlowAt = checks.NewThreshold("warn", checks.InSeconds, snapshotSlow, "p90 snapshot duration", snapshotSource)

func snapshotFsyncSlow(p *checks.Pass) {
	for m, s := range checks.Each(p, etcd.SnapshotMetrics) {
		saving, syncing := judge(s.Saving, p.Limits(snapshotLimits)), judge(s.Syncing, p.Limits(snapshotLimits))
		j, what := saving, "snapshot duration"
		if saving.Status == checks.Unknown || syncing.Status.Bad() && !saving.Status.Bad() {
			j, what = syncing, "received snapshot fsync"
		}
		if j.Status == checks.Unknown {
			p.Nothing(m, "no snapshots %s", j.during())
			continue
		}
		j.evidence(p.Judge(m, j.Status, "%s %s", what, j), etcd.SnapshotMetrics)
	}
}
