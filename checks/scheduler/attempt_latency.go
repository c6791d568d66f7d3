package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed attempt_latency.md
var attemptLatencyDoc string

// AttemptLatency looks for attempts that take long.
var AttemptLatency = threshold.NewLatency(checks.Check{
	ID:        "scheduler-attempt-latency",
	Component: collectors.Scheduler,
	Title:     "a successful scheduling attempt takes under a second",
	Doc:       attemptLatencyDoc,
	Observes:  condition.SchedulingSlow,
	Remedies: []checks.Remedy{
		{
			Title:   "search the log for slow plugins and slow binding",
			Command: "{log kube-scheduler} | grep -E 'Trace|slow|throttling'",
			Risk:    checks.ReadOnly,
		},
	},
}, threshold.Latency{
	Input:  ofLeader(scheduler.AttemptLatency),
	Limits: []checks.Limit{attemptLimit},
	Name:   "scheduling attempt latency",
	Idle:   "scheduled no pod in the window",
})

// attemptLimit leaves room for five attempts in what a pod may take to
// start. It is experience.
var attemptLimit = checks.Limit{Seconds: 1, Share: 0.01, Status: checks.Warning, Source: "project default; a fifth of the pod startup SLO"}
