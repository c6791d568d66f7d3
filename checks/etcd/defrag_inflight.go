package etcd

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed defrag_inflight.md
var defragInflightDoc string

// DefragInflight looks for members that serve nothing because they are being
// defragmented.
var DefragInflight = &checks.Check{
	ID:        "etcd-defrag-inflight",
	Component: collectors.Etcd,
	Title:     "no etcd member is being defragmented",
	Doc:       defragInflightDoc,
	Observes:  condition.Defragmenting,
	Needs:     []collectors.Any{etcd.DefragMetrics, etcd.DefragLatency, etcd.ServerMetrics, etcd.DB},
	Remedies: append([]checks.Remedy{
		{
			Title:   "wait for the defragmentation to finish; do not restart etcd",
			Command: "{log etcd} | grep defragment",
			Risk:    checks.ReadOnly,
		},
	}, DefragLessOften...),
	Run: defragInflight,
}

// DefragLessOften are the remedies that still apply once a defragmentation has finished.
var DefragLessOften = []checks.Remedy{
	{Title: "look for a CronJob that starts the defragmentation", Command: "kubectl get cronjobs -A", Risk: checks.ReadOnly},
	{Title: "change the CronJob, timer or service that defragments etcd, so that it runs only when the database is fragmented; the job can be on any machine that reaches etcd", Risk: checks.Disruptive},
}

const (
	defragTime   = time.Minute // some 10 GB, on a decent disk (heuristic)
	defragSource = "heuristic"
)

func defragInflight(p *checks.Pass) {
	for m, d := range checks.Each(p, etcd.DefragMetrics) {
		sv, _ := checks.Of(p, etcd.ServerMetrics, m)
		durations, _ := checks.Of(p, etcd.DefragLatency, m) // older captures lack them
		ended := durations.Window
		var v *checks.Verdict
		switch {
		case d.Now && d.Before:
			v = p.Warn(m, "defragmentation has blocked requests for at least %s", checks.Span(d.Watched))
			timeline.Grace{Age: d.Watched, Wait: defragTime}.Apply(v)
		case d.Now:
			v = timeline.Grace{Wait: defragTime}.Apply(p.Warn(m, "a defragmentation is in progress and blocks requests"))
		case d.Before, ended.Count > 0:
			v = p.Info(m, "defragmentation finished during the run")
		default:
			v = p.OK(m, "is not being defragmented")
		}
		v.Saw(etcd.DefragMetrics, "in flight", fmt.Sprint(d.Now), "", defragSource)
		if ended.Count > 0 {
			v.Note(checks.NoteReason, "%s ended within %s, and took %s in total",
				checks.Count(ended.Count, "defragmentation"), checks.Span(d.Watched), checks.Seconds(ended.Sum))
			v.Measure(condition.Latency, ended.Mean())
		}
		if ended.Count > 0 && !d.Now && d.Watched > 0 { // a request that meets one waits for half of it
			v.Measure(condition.Mean, min(1, ended.Sum/d.Watched.Seconds())*ended.Mean()/2)
		}
		if db, gap := checks.Of(p, etcd.DB, m); gap == nil && v.Status != checks.OK {
			v.Note(checks.NoteReason, "defragmentation takes longer with more data, and %s is in use", checks.Bytes(db.InUse))
		}
		if d.Now {
			v.WithEffect("the API servers that use this member wait until the defragmentation ends")
		}
		if sv.IsLeader {
			v.Flag(condition.Leader)
		}
	}
}
