package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed watch_backlog.md
var watchBacklogDoc string

// WatchBacklog looks for members that are behind with telling what changed.
var WatchBacklog = &checks.Check{
	ID:        "etcd-watch-backlog",
	Component: collectors.Etcd,
	Title:     "etcd's watchers keep up",
	Doc:       watchBacklogDoc,
	Observes:  condition.MemberLagging,
	Needs:     []collectors.Any{etcd.WatchMetrics},
	Remedies: []checks.Remedy{
		{
			Title:   "check whether the API server's watch cache lags too",
			Command: "kubectl get --raw /metrics | grep -E '^apiserver_watch_cache_read_wait_seconds_(sum|count)'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "move HTTP (including /metrics) to its own port",
			Command: "{flags etcd --listen-client-http-urls}",
			Risk:    checks.Disruptive,
			Where:   effect.EachEtcdNode,
			If:      "watches fall behind while large lists run",
		},
	},
	Thresholds: []*checks.Threshold{pendingEventsAt, slowShareAt},
	Run:        watchBacklog,
}

const (
	pendingEvents = 10000.0 // at both looks (heuristic)
	slowShare     = 0.1     // of the watches, at both looks (heuristic)
	slowFew       = 10.0
	backlogSource = "heuristic"
)

var (
	pendingEventsAt = checks.NewThreshold("events", checks.InNumber, pendingEvents, "pending watch events, in both samples", backlogSource)
	slowShareAt     = checks.NewThreshold("slow-share", checks.InRatio, slowShare, "of the watchers that are slow, in both samples", backlogSource)
)

func watchBacklog(p *checks.Pass) {
	for m, w := range checks.Each(p, etcd.WatchMetrics) {
		pending, slow := w.Pending.Least(), w.Slow.Least()
		behind := pending > p.At(pendingEventsAt) || slow >= slowFew && slow > p.At(slowShareAt)*w.Open
		var v *checks.Verdict
		switch {
		case behind && w.Slow.Looks > 1:
			v = p.Warn(m, "watches have a backlog, as %.0f of %s %s slow throughout the run and at least %s", slow, checks.Count(w.Open, "watcher"), phrase.Agree(slow, "is", "are"), waitingEvents(pending))
		case behind:
			v = p.Info(m, "watches have a backlog in a single measurement, as %.0f of %s %s slow and %s", slow, checks.Count(w.Open, "watcher"), phrase.Agree(slow, "is", "are"), waitingEvents(pending))
		default:
			v = p.OK(m, "%.0f of %s slow; %s", w.Slow.Last, checks.Count(w.Open, "watcher"), waitingEvents(w.Pending.Last))
		}
		v.SawAmount(etcd.WatchMetrics, "pending events", bothSamples(w.Pending), checks.CountOf(p.At(pendingEventsAt)), backlogSource).
			SawAmount(etcd.WatchMetrics, "slow watchers", checks.RatioOf(slow/w.Open).As("%s", bothSamples(w.Slow)), checks.RatioOf(p.At(slowShareAt)), backlogSource).
			Number("pending", pending).Number("slow", slow)
	}
}

func waitingEvents(n float64) string {
	if n == 1 {
		return "1 event is pending"
	}
	return checks.Count(n, "event") + " are pending"
}
