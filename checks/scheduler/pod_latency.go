package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed pod_latency.md
var podLatencyDoc string

// PodLatency looks for pods that wait long for a scheduler that has room for
// them.
var PodLatency = threshold.NewLatency(checks.Check{
	ID:        "scheduler-pod-sli-latency",
	Component: collectors.Scheduler,
	Title:     "schedulable pods are bound within 5 seconds",
	Doc:       podLatencyDoc,
	Observes:  condition.SchedulingSlow,
	Remedies: []checks.Remedy{
		{
			Title:   "search the log for client-side throttling and slow attempts",
			Command: "{log kube-scheduler} | grep -E 'Trace|slow|throttling'",
			Risk:    checks.ReadOnly,
		},
	},
}, threshold.Latency{
	Input:  ofLeader(scheduler.PodLatency),
	Limits: []checks.Limit{podLimit},
	Name:   "pod scheduling latency",
	Idle:   "scheduled no pod at the first attempt in the window",
})

// podLimit is the whole of what a pod may take to start, of which placing
// it is but the first part. Slow placement is no failure of the control
// plane, so both end at a warning.
var podLimit = checks.Limit{Seconds: 5, Share: 0.01, Status: checks.Warning, Source: "sig-scalability SLO of pod startup"}
