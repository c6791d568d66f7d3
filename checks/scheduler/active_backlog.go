package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed active_backlog.md
var activeBacklogDoc string

// ActiveBacklog looks for a scheduler that does not keep up.
var ActiveBacklog = &checks.Check{
	ID:        "scheduler-active-queue-backlog",
	Component: collectors.Scheduler,
	Title:     "the scheduler's active queue is short or draining",
	Doc:       activeBacklogDoc,
	Observes:  condition.SchedulingSlow,
	Needs:     []collectors.Any{scheduler.Pending, scheduler.Attempts, scheduler.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title: "count Pending pods by namespace",
			Command: "kubectl get pods -A --field-selector status.phase=Pending -o custom-columns=NS:.metadata.namespace " +
				"--no-headers | sort | uniq -c | sort -rn | head",
			Risk: checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{activeWarnAt},
	Run:        activeBacklog,
}

// activeWarn pods are what a scheduler places within a second or two. It is
// experience, so it ends at a warning.
const activeWarn = 100

var activeWarnAt = checks.NewThreshold("warn", checks.InNumber, activeWarn, "pods in the active queue", "project default")

func activeBacklog(p *checks.Pass) {
	for t, q := range leases.EachLeader(p, scheduler.Elected, scheduler.Pending) {
		now, before := q.Now.Active, q.Before.Active
		var v *checks.Verdict
		switch {
		case now <= p.At(activeWarnAt):
			v = p.OK(t, "%s in the active queue", areIs(now))
		case q.Broken != "":
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "%s in the active queue; trend unknown: %s", areIs(now), q.Broken))
			continue
		case before <= p.At(activeWarnAt) || now < before:
			v = p.OK(t, "%s in the active queue (%.0f at the start of the run)", areIs(now), before)
		default:
			v = p.Warn(t, "%s in the active queue, and this backlog is not draining", areIs(now)).
				Note(checks.NoteDetail, "%.0f pods were queued at the start of the run", before)
		}
		if n, gap := checks.Of(p, scheduler.Attempts, t); gap == nil {
			v.Note(checks.NoteDetail, "the scheduler makes %.1f attempts per second", n.Rate(n.Total()))
		}
		v.SawAmount(scheduler.Pending, "active", checks.CountOf(now), checks.CountOf(p.At(activeWarnAt)), errorsSource).Number("active", now)
	}
}
