package etcd

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed leader_flapping.md
var leaderFlappingDoc string

// LeaderFlapping looks for elections, each of which stops all writes for a
// second or two.
var LeaderFlapping = &checks.Check{
	ID:        "etcd-leader-flapping",
	Component: collectors.Etcd,
	Title:     "etcd's leader is stable",
	Doc:       leaderFlappingDoc,
	Observes:  condition.LeaderChanges,
	Needs:     []collectors.Any{etcd.LeaderChanges},
	Remedies: []checks.Remedy{
		{
			Title:   "read what preceded the elections",
			Command: "{logs etcd 1h} | grep -E 'elected|lost leader|heartbeat|slow fdatasync|took too long|lost TCP'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "benchmark fsync latency; this loads the disk",
			Command: "{ktriage host fsync-test}",
			Risk:    checks.Disruptive,
			Where:   effect.EachEtcdNode,
			Role:    checks.Inspect,
		},
	},
	Thresholds: []*checks.Threshold{flappingChangesAt},
	Run:        leaderFlapping,
}

const (
	// flappingChanges is how many changes while we watch are too many. One in
	// seconds is far above the 4 in 15 minutes of etcd-mixin's
	// etcdHighNumberOfLeaderChanges, so it ends at warning (heuristic).
	flappingChanges = 1
	flappingSource  = "etcd-mixin etcdHighNumberOfLeaderChanges: 4 in 15 min"

	// Past elections are worth a mention only if all three limits below are reached.
	// A member's first election does not count.

	// pastChangesPerHour is the mean rate since the member started (heuristic).
	pastChangesPerHour = 1.0
	// pastChanges is the number of changes at which etcd-mixin alerts.
	pastChanges = 4
	// pastUptime keeps the elections of a cluster's first hour from counting.
	pastUptime = time.Hour
)

var flappingChangesAt = checks.NewThreshold("warn", checks.InNumber, flappingChanges, "leader changes in the window", flappingSource)

func leaderFlapping(p *checks.Pass) {
	answers, gap := checks.All(p, etcd.LeaderChanges)
	// Each change is seen by all members: the one that saw most tells, in the
	// window, and over its life.
	var now, ever struct {
		name string
		etcd.Growth
	}
	for _, a := range answers {
		switch g := a.Value; {
		case a.Gap != nil:
			if gap == nil {
				gap = a.Gap
			}
			continue
		case !g.Watched:
			gap = collectors.Gapf(collectors.NotAsked, "recent leader changes unknown: %s", g.Why)
		case now.name == "" || g.Delta > now.Delta:
			now.name, now.Growth = a.Target.Name, g
		}
		if ever.name == "" || a.Value.Total > ever.Total {
			ever.name, ever.Growth = a.Target.Name, a.Value
		}
	}
	if now.name == "" {
		if gap == nil {
			gap = collectors.Gapf(collectors.NotAsked, "no member to query")
		}
		p.Unknown(etcd.Cluster, gap)
		return
	}
	window := checks.Seconds(now.Elapsed)
	past := fmt.Sprintf("%s since %s started", checks.Count(ever.Total, "change"), ever.name)
	if ever.Uptime > 0 {
		past += " " + checks.Span(time.Duration(ever.Uptime*1e9)) + " ago"
	}
	changes, hours := ever.Total-1, ever.Uptime/time.Hour.Seconds()
	changedOftenBefore := hours >= pastUptime.Hours() && changes >= pastChanges && changes/hours > pastChangesPerHour
	var v *checks.Verdict
	switch {
	case now.Delta >= p.At(flappingChangesAt):
		v = p.Warn(etcd.Cluster, "the leader changed %s in %s", checks.Times(now.Delta), window).
			WithEffect("each election pauses writes")
	case changedOftenBefore:
		v = p.Info(etcd.Cluster, "the leader did not change in %s, but often before: %s", window, past)
	default:
		v = p.OK(etcd.Cluster, "the leader did not change in %s; %s", window, past)
	}
	v.SawAmount(etcd.LeaderChanges, "changes in "+checks.BucketName(now.Elapsed), checks.CountOf(now.Delta), checks.CountOf(p.At(flappingChangesAt)), flappingSource).
		Saw(etcd.LeaderChanges, "changes", past, "", "").
		Measure(condition.Changes, now.Delta).Number("window", now.Elapsed)
}
