package scheduler

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed errors.md
var errorsDoc string

// Errors looks for attempts to place a pod that end in an error.
var Errors = &checks.Check{
	ID:        "scheduler-errors",
	Component: collectors.Scheduler,
	Title:     "scheduling attempts do not fail with errors",
	Doc:       errorsDoc,
	Observes:  condition.SchedulerErrors,
	Needs:     []collectors.Any{scheduler.Attempts, scheduler.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "read the scheduling errors",
			Command: "{log kube-scheduler} | grep -E 'Error scheduling pod|Failed to bind'",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{errorsWarnAt},
	Run:        errorsCheck,
}

// errorsWarn is the share of attempts that may end in an error: single ones do,
// such as a bind to a node that was just deleted, and are tried again. It is
// experience, so it ends at a warning.
const (
	errorsWarn   = 0.05
	errorsSource = "project default"
)

var errorsWarnAt = checks.NewThreshold("warn", checks.InRatio, errorsWarn, "of the attempts that end in an error", errorsSource)

func errorsCheck(p *checks.Pass) {
	for t, n := range leases.EachLeader(p, scheduler.Elected, scheduler.Attempts) {
		total := n.Total()
		if total == 0 {
			p.Nothing(t, "no scheduling attempts in the window")
			continue
		}
		share := n.Error / total
		status := checks.OK
		if metrics.Exceeds(total, n.Error, p.At(errorsWarnAt)) {
			status = checks.Warning
		}
		v := p.Judge(t, status, "%.0f of %.0f scheduling attempts in %s failed with an error", n.Error, total, checks.Span(n.Elapsed)).
			SawAmount(scheduler.Attempts, "errors", checks.RatioOf(share), checks.RatioOf(p.At(errorsWarnAt)), errorsSource).
			SawAmount(scheduler.Attempts, "attempts", checks.CountOf(total), checks.NoLimit, "").
			Measure(condition.Ratio, share)
		if status == checks.OK {
			v.Sampled(total, n.Error, p.At(errorsWarnAt))
		}
	}
}
