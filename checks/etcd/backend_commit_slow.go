package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed backend_commit_slow.md
var backendCommitSlowDoc string

// BackendCommitSlow looks for databases that take long to reach the disk.
var BackendCommitSlow = &checks.Check{
	ID:        "etcd-backend-commit-slow",
	Component: collectors.Etcd,
	Title:     "every etcd member has fast backend commits",
	Doc:       backendCommitSlowDoc,
	Observes:  condition.BackendCommitSlow,
	Needs:     append([]collectors.Any{etcd.CommitLatency, etcd.ServerMetrics, etcd.Members}, demand...),
	Remedies: []checks.Remedy{
		{Title: "find other processes writing to the disk", Command: "{disk-io}", Risk: checks.ReadOnly, Where: effect.Node},
		{
			Title:   "check database fragmentation",
			Command: "{ktriage etcd status}",
			Risk:    checks.ReadOnly,
			If:      "WAL fsync is fast",
		},
		{
			Title:  "defragment one member at a time, followers first",
			Action: command.Recipe(edit.Defragment),
			Risk:   checks.Disruptive,
			When:   effect.Fragmented,
			Effect: effect.MaintainStore,
		},
	},
	Thresholds: []*checks.Threshold{commitHealthyAt, commitWarnAt},
	Run:        backendCommitSlow,
}

const (
	commitWarn   = 0.25
	commitSource = "etcd-mixin etcdHighCommitDurations"
	// commitHealthy is the bucket's edge above the 25 ms of etcd's FAQ.
	commitHealthy       = 0.032
	commitHealthySource = "etcd FAQ: 99% under 25ms"
)

var commitLimits = []checks.Limit{
	{At: commitWarnAt, Seconds: commitWarn, Share: 0.01, Status: checks.Warning, Source: commitSource},
	{At: commitHealthyAt, Seconds: commitHealthy, Share: 0.01, Status: checks.Info, Source: commitHealthySource},
}

var (
	commitHealthyAt = checks.NewThreshold("info", checks.InSeconds, commitHealthy, "p99 backend commit latency", commitHealthySource)
	commitWarnAt    = checks.NewThreshold("warn", checks.InSeconds, commitWarn, "p99 backend commit latency", commitSource)
)

func backendCommitSlow(p *checks.Pass) {
	w := newWritePath(p, etcd.CommitLatency, p.Limits(commitLimits))
	for m, l := range checks.Each(p, etcd.CommitLatency) {
		j := judge(l, p.Limits(commitLimits))
		if j.Status == checks.Unknown {
			p.Nothing(m, "no backend commits %s", j.during())
			continue
		}
		v := p.Judge(m, j.Status, "backend commit %s", j.beside(RecommendedCommit))
		w.mark(v, m)
		if j.Basis == checks.OverWindow {
			v.Measure(condition.Mean, l.Window.Mean())
		}
		j.evidence(v, etcd.CommitLatency)
		reportStalls(v, etcd.CommitLatency, j, "backend commit", checks.Info) // a compaction slows commits on any disk
		if j.Status.Bad() && j.Basis == checks.OverWindow {
			loaded(p, v, m)
		}
	}
}
