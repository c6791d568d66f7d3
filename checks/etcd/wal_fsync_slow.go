package etcd

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed wal_fsync_slow.md
var walFsyncSlowDoc string

// WALFsyncSlow looks for disks that hold up the write-ahead log, and tells
// whether the cluster's writes wait for them.
var WALFsyncSlow = &checks.Check{
	ID:        "etcd-wal-fsync-slow",
	Component: collectors.Etcd,
	Title:     "every etcd member has fast WAL fsync",
	Doc:       walFsyncSlowDoc,
	Observes:  condition.WALFsyncSlow,
	Needs:     append([]collectors.Any{etcd.FsyncLatency, etcd.ServerMetrics, etcd.Members, etcd.CommandLines, cluster.WhatKind}, demand...),
	Remedies: []checks.Remedy{
		{Title: "find other processes writing to the disk", Command: "{disk-io}", Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title:   "benchmark fsync latency (p99 should be under 10ms); this loads the disk",
			Command: "{ktriage host fsync-test}",
			Risk:    checks.Disruptive,
			Where:   effect.Node,
			Role:    checks.Inspect,
		},
		{Title: "move etcd's data directory to a faster or dedicated disk, or stop any other writer to its disk", Risk: checks.Disruptive, Where: effect.Node},
		{
			Title:   "raise etcd's I/O priority until it has a dedicated disk",
			Command: "ionice -c2 -n0 -p $(ls /proc/{pid etcd}/task)",
			Risk:    checks.Safe,
			Cost:    effect.Cost{Confined: true, Undo: "restart etcd"},
			Where:   effect.Node,
		},
	},
	Thresholds: []*checks.Threshold{fsyncHealthyAt, fsyncUneasyAt, fsyncWarnAt, fsyncCriticalAt},
	Run:        walFsyncSlow,
}

const (
	// A sync of over a second is longer than the election timeout.
	fsyncCritical = 1.0
	fsyncWarn     = 0.5
	fsyncSource   = "etcd-mixin etcdHighFsyncDurations"
	// fsyncUneasy is a bucket's edge well above any disk that etcd is fit to
	// run on; no public source has a number between 10 and 500 ms (heuristic).
	fsyncUneasy       = 0.128
	fsyncUneasySource = "heuristic"
	// fsyncHealthy is the bucket's edge above the 10 ms of etcd's documentation.
	fsyncHealthy       = 0.016
	fsyncHealthySource = "etcd documentation, hardware: 99% under 10ms"
)

var fsyncLimits = []checks.Limit{
	{At: fsyncCriticalAt, Seconds: fsyncCritical, Share: 0.01, Status: checks.Critical, Source: fsyncSource},
	{At: fsyncWarnAt, Seconds: fsyncWarn, Share: 0.01, Status: checks.Warning, Source: fsyncSource},
	{At: fsyncUneasyAt, Seconds: fsyncUneasy, Share: 0.01, Status: checks.Warning, Source: fsyncUneasySource},
	{At: fsyncHealthyAt, Seconds: fsyncHealthy, Share: 0.01, Status: checks.Info, Source: fsyncHealthySource},
}

var (
	fsyncHealthyAt  = checks.NewThreshold("info", checks.InSeconds, fsyncHealthy, "p99 WAL fsync latency", fsyncHealthySource)
	fsyncUneasyAt   = checks.NewThreshold("early-warn", checks.InSeconds, fsyncUneasy, "p99 WAL fsync latency", fsyncUneasySource)
	fsyncWarnAt     = checks.NewThreshold("warn", checks.InSeconds, fsyncWarn, "p99 WAL fsync latency", fsyncSource)
	fsyncCriticalAt = checks.NewThreshold("critical", checks.InSeconds, fsyncCritical, "p99 WAL fsync latency", fsyncSource)
)

func walFsyncSlow(p *checks.Pass) {
	w := newWritePath(p, etcd.FsyncLatency, p.Limits(fsyncLimits))
	kind, _ := checks.One(p, cluster.WhatKind)
	for m, l := range checks.Each(p, etcd.FsyncLatency) {
		j := judge(l, p.Limits(fsyncLimits))
		if j.Status == checks.Unknown {
			p.Nothing(m, "no WAL writes %s", j.during())
			continue
		}
		status := j.Status
		if !w.on(m) || kind.Shared() {
			// The others make a majority without it; or it is a laptop's disk.
			status = min(status, checks.Warning)
		}
		var v *checks.Verdict
		latency := j.beside(RecommendedFsync)
		switch {
		case !status.Bad():
			v = p.Judge(m, status, "WAL fsync %s", latency)
		case w.leader[m.Name]:
			v = p.Judge(m, status, "slow disk: WAL fsync %s on the leader", latency).WithEffect("%s", w.effect(m))
		default:
			v = p.Judge(m, status, "slow disk: WAL fsync %s", latency).WithEffect("%s", w.effect(m))
		}
		w.mark(v, m)
		if j.Basis == checks.OverWindow {
			v.Measure(condition.Mean, l.Window.Mean())
		}
		j.evidence(v, etcd.FsyncLatency)
		reportStalls(v, etcd.FsyncLatency, j, "WAL fsync", checks.Warning)
		flags, _ := checks.Of(p, etcd.CommandLines, m) // without them, etcd's defaults
		outlasting(v, j, "heartbeat", flags.Heartbeat())
		outlasting(v, j, "election timeout", flags.Election())
		if j.Status.Bad() && j.Basis == checks.OverWindow {
			loaded(p, v, m)
		}
	}
}

// outlasting tells how many syncs took longer than one of etcd's own times:
// that many were noticed by the other members, whatever the p99 is.
func outlasting(v *checks.Verdict, j judged, what string, limit time.Duration) {
	h := j.Lifetime
	if j.Basis == checks.OverWindow {
		h = j.Window
	}
	n, edge := h.Above(limit.Seconds())
	v.Saw(etcd.FsyncLatency, "longer than the "+what, fmt.Sprintf("%.0f of %.0f above %s", n, h.Count, checks.Seconds(edge)), checks.Seconds(limit.Seconds()), "--heartbeat-interval, --election-timeout").
		Number("over "+what, n)
}
