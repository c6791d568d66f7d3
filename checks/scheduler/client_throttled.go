package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed client_throttled.md
var clientThrottledDoc string

// ClientThrottled looks for schedulers that hold themselves back.
var ClientThrottled = threshold.NewLatency(checks.Check{
	ID:        "scheduler-client-throttled",
	Component: collectors.Scheduler,
	Title:     "no scheduler is throttled by its client rate limit",
	Doc:       clientThrottledDoc,
	Observes:  condition.ClientThrottled,
	Remedies: []checks.Remedy{
		{
			Title:   "raise clientConnection.qps and burst (default 50 and 100) in the --config file, and restart the scheduler",
			Command: "{flags kube-scheduler --config}",
			Risk:    checks.Disruptive,
			Where:   effect.Node,
		},
	},
}, threshold.Latency{
	Input:      ofRunning(scheduler.Elected.Throttle),
	Limits:     []checks.Limit{throttleLimit},
	Name:       "client-side throttling delay",
	Idle:       "sent no request in the window",
	WindowOnly: true,
})

// throttleLimit is experience; no number is published.
var throttleLimit = checks.Limit{Seconds: 0.5, Share: 0.01, Status: checks.Warning, Source: errorsSource}
