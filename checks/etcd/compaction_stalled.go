package etcd

import (
	"cmp"
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed compaction_stalled.md
var compactionStalledDoc string

// CompactionStalled looks for a history that nobody cuts off any more.
var CompactionStalled = &checks.Check{
	ID:        "etcd-compaction-stalled",
	Component: collectors.Etcd,
	Title:     "etcd's history is compacted",
	Doc:       compactionStalledDoc,
	Observes:  condition.CompactionStalled,
	Needs:     []collectors.Any{etcd.HistoryMetrics, apiserver.Instances, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title:   "search the API server logs for compaction errors",
			Command: "{logs kube-apiserver 1h} | grep -i compact",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check whether compaction is disabled",
			Command: "{args kube-apiserver --etcd-compaction-interval}",
			Risk:    checks.ReadOnly,
		},
		compactOnce,
	},
	Run: compactionStalled,
}

// compactionOff marks a finding if every API server has compaction disabled.
const compactionOff = "compaction-off"

var (
	compactOnce = checks.Remedy{
		Title:  "compact etcd manually until automatic compaction works again; this deletes old revisions",
		Action: command.Recipe(edit.Compact),
		Risk:   checks.Disruptive, Effect: effect.MaintainStore,
	}
	enableCompaction = checks.Remedy{
		Title:  "remove --etcd-compaction-interval=0 from the API server",
		Action: &edit.File{Kind: edit.Manifest, Name: "kube-apiserver", Changes: []edit.Change{{Op: edit.RemoveFlag, Name: "etcd-compaction-interval"}}},
		Risk:   checks.Disruptive,
		Where:  effect.EachControlPlaneNode, Effect: effect.EditManifest,
		Cost: effect.Cost{Undo: effect.Journal, Restarts: "each API server"},
	}
)

const (
	// compactionInterval is what the API server takes without the flag: every 5
	// minutes it compacts what is 5 minutes old or more.
	compactionInterval = 5 * time.Minute
	// compactionRounds is how many intervals may pass. A history that is not
	// compacted does not stop a control plane within hours, so it never goes
	// beyond a warning.
	compactionRounds = 3
	// fewRevisions is a history that is too short to need compaction. Leader election alone writes more in a few minutes.
	fewRevisions     = 100
	compactionSource = "API server: --etcd-compaction-interval, 5m without it"
)

// compactionDue is how old the last compaction may be, by what the API servers
// were told: the one with the shortest interval compacts for all. Where all were
// told never to, somebody else has to, and off is true.
func compactionDue(p *checks.Pass) (due time.Duration, off bool) {
	fleet, _ := checks.One(p, apiserver.Instances)
	if len(fleet.Known) == 0 {
		return compactionRounds * compactionInterval, false
	}
	least := time.Duration(0)
	for _, i := range fleet.Known {
		// Without the flag, or without a pod to show it, as if by default.
		interval, err := time.ParseDuration(cmp.Or(i.Pod.Flags["etcd-compaction-interval"], compactionInterval.String()))
		if err == nil && interval > 0 && (least == 0 || interval < least) {
			least = interval
		}
	}
	if least == 0 {
		return compactionInterval, true
	}
	return compactionRounds * max(least, compactionInterval), false
}

// longestRunning returns the uptime of the oldest API server, or 0 if that of one is unknown.
func longestRunning(p *checks.Pass) (longest time.Duration) {
	fleet, _ := checks.One(p, apiserver.Instances)
	skew, _ := checks.One(p, cluster.Clock) // without it, this machine's clock has to do
	for _, i := range fleet.Known {
		if i.Pod.Started.IsZero() {
			return 0
		}
		longest = max(longest, p.Now().Add(skew).Sub(i.Pod.Started))
	}
	return longest
}

func compactionStalled(p *checks.Pass) {
	due, off := compactionDue(p)
	running := longestRunning(p)
	for m, h := range checks.Each(p, etcd.HistoryMetrics) {
		kept := h.Revision - max(0, h.Compacted)
		var v *checks.Verdict
		switch {
		case !h.HasAge:
			p.Nothing(m, "etcd before 3.5 does not report its last compaction; it retains %s", checks.Count(kept, "revision"))
			continue
		case kept < fewRevisions && !off && (h.SinceCompaction < 0 || h.SinceCompaction > due):
			p.OK(m, "there is nothing to compact: the member retains %s", checks.Count(kept, "revision")).
				SawAmount(etcd.HistoryMetrics, "revisions retained", checks.CountOf(kept), checks.NoLimit, "")
			continue
		case h.SinceCompaction < 0 && h.Uptime == 0:
			p.Unknown(m, collectors.Gapf(collectors.Absent, "no compaction since startup, and the start time is not reported"))
			continue
		case h.SinceCompaction < 0 && h.Uptime <= due:
			v = p.OK(m, "no compaction yet in the %s since it started", checks.Span(h.Uptime))
		case (h.SinceCompaction < 0 || h.SinceCompaction > due) && !off && running > 0 && running <= due:
			// An API server does not compact in its first interval, and only records a revision at its end.
			v = p.Info(m, "no compaction since the API servers started, at most %s ago", checks.Span(running)).
				Note(checks.NoteCaveat, "the first compaction comes after two intervals")
		case h.SinceCompaction < 0:
			v = p.Warn(m, "no compaction has run in the %s since the member started", checks.Span(h.Uptime))
		case h.SinceCompaction > due:
			v = p.Warn(m, "compaction stalled, and last ran %s ago", checks.Span(h.SinceCompaction)).
				Note(checks.NoteDetail, "etcd retains %s", checks.Count(kept, "revision"))
		default:
			v = p.OK(m, "last compaction %s ago; %s retained", checks.Span(h.SinceCompaction), checks.Count(kept, "revision"))
		}
		age := h.SinceCompaction
		if age < 0 {
			age = h.Uptime
		}
		v.SawAmount(etcd.HistoryMetrics, "since the last compaction", checks.SpanOf(age), checks.SpanOf(due), compactionSource).
			Number("age", age.Seconds()).Number("kept", float64(kept))
		if off && v.Status.Bad() {
			v.Note(checks.NoteReason, "compaction is disabled on every API server (--etcd-compaction-interval=0)").
				With(condition.FlagName, "etcd-compaction-interval").Mark(compactionOff).OnlyRemedy(enableCompaction, compactOnce)
		}
	}
}
