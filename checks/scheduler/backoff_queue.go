package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed backoff_queue.md
var backoffQueueDoc string

// BackoffQueue looks for many pods that are tried again and again.
var BackoffQueue = &checks.Check{
	ID:        "scheduler-backoff-queue",
	Component: collectors.Scheduler,
	Title:     "the scheduler's backoff queue is short",
	Doc:       backoffQueueDoc,
	Observes:  condition.SchedulingSlow,
	Needs:     []collectors.Any{scheduler.Pending, scheduler.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "read the scheduling errors",
			Command: "{log kube-scheduler} | grep -E 'Error scheduling pod|Failed to bind'",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{backoffWarnAt},
	Run:        backoffQueue,
}

// backoffWarn is experience: a pod waits there for 1 to 10 s.
const backoffWarn = 50

var backoffWarnAt = checks.NewThreshold("warn", checks.InNumber, backoffWarn, "pods in the backoff queue", "project default")

func backoffQueue(p *checks.Pass) {
	for t, q := range leases.EachLeader(p, scheduler.Elected, scheduler.Pending) {
		now, before := q.Now.Backoff, q.Before.Backoff
		var v *checks.Verdict
		switch {
		case now <= p.At(backoffWarnAt):
			v = p.OK(t, "backoff queue length is %.0f", now)
		case q.Broken != "":
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "%.0f pods in the backoff queue; trend unknown: %s", now, q.Broken))
			continue
		case before <= p.At(backoffWarnAt) || now < before:
			v = p.OK(t, "%.0f pods in the backoff queue (%.0f at the start of the run)", now, before)
		default:
			v = p.Warn(t, "%.0f pods are in the backoff queue, which is not draining (%.0f at the start of the run)", now, before)
		}
		v.SawAmount(scheduler.Pending, "backoff", checks.CountOf(now), checks.CountOf(p.At(backoffWarnAt)), errorsSource).Number("backoff", now)
	}
}
