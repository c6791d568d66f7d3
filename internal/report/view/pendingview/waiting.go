package pendingview

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/report"
)

// passing is for how long a pod may be on its way without a word in a report: any
// cluster has some that were made just now.
const passing = time.Minute

// titles are the turns as reports store them.
var titles = map[pending.Turn]string{
	pending.NoScheduler:   "no scheduler acts",
	pending.Scheduler:     "waits for the scheduler",
	pending.Error:         "scheduler error",
	pending.Binding:       "binding refused",
	pending.Volume:        "waits for its volume",
	pending.Gate:          "gated",
	pending.Unschedulable: "unschedulable",
	pending.Preemption:    "waits for preemption",
	pending.NotStarted:    "kubelet silent",
	pending.Starting:      "starting",
	pending.Deletion:      "being deleted",
	pending.NotCreated:    "not created",
	pending.Unknown:       "Pending",
}

// Waiting is the table as a report has it. Pods that are on their way are listed if an error holds them up, or if the report
// mentions the rollout of their workload.
func Waiting(tb pending.Table, rollouts []string) []report.Waiting {
	var out []report.Waiting
	for _, g := range tb.Groups {
		switch g.Turn {
		case pending.Scheduler, pending.Preemption, pending.Volume, pending.Starting, pending.NotStarted, pending.Deletion, pending.Unknown:
			isMentioned := slices.ContainsFunc(g.Workloads, func(w pending.Workload) bool { return slices.Contains(rollouts, w.String()) })
			if g.Oldest.Duration() < passing && g.Blocker == nil && !isMentioned {
				continue
			}
		}
		w := report.Waiting{Pods: g.Pods, Turn: titles[g.Turn], Cause: g.Cause, Detail: g.Detail, OldestSeconds: float64(g.Oldest), Of: g.Example}
		if len(g.Workloads) > 0 {
			o := g.Workloads[0]
			w.Of, w.Others = strings.TrimSpace(o.Kind+" "+o.Namespace+"/"+o.Name), g.More+len(g.Workloads)-1
		}
		out = append(out, w)
	}
	return out
}
