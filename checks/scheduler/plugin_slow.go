package scheduler

import (
	"cmp"
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

//go:embed plugin_slow.md
var pluginSlowDoc string

// PluginSlow looks for the step of an attempt that takes the time.
var PluginSlow = &checks.Check{
	ID:        "scheduler-plugin-slow",
	Component: collectors.Scheduler,
	Title:     "no scheduler extension point takes half a second",
	Doc:       pluginSlowDoc,
	Observes:  condition.SchedulerPluginSlow,
	Needs:     []collectors.Any{scheduler.Points, scheduler.Elected.Leads},
	Remedies: []checks.Remedy{
		{
			Title:   "search the log for slow plugins and extenders",
			Command: "{log kube-scheduler} | grep -E 'Trace|slow|extender'",
			Risk:    checks.ReadOnly,
		},
	},
	Run: pluginSlow,
}

// pointLimit is experience.
var pointLimit = checks.Limit{Seconds: 0.5, Share: 0.01, Status: checks.Warning, Source: errorsSource}

func pluginSlow(p *checks.Pass) {
	for t, points := range leases.EachLeader(p, scheduler.Elected, scheduler.Points) {
		var worst checks.LatencyVerdict
		name, n := "", 0.0
		for _, x := range points {
			v := checks.JudgeLatency(x.Latency, pointLimit)
			if v.Status == checks.Unknown || v.Basis == checks.OverLifetime {
				continue
			}
			n += v.Count
			if name == "" || isSlower(v, worst) {
				worst, name = v, x.Name
			}
		}
		if n == 0 {
			p.Nothing(t, "scheduled no pod in the window")
			continue
		}
		v := p.Judge(t, worst.Status, "the slowest extension point is %s, whose latency %s", name, threshold.DescribeLatency(worst, "call")).
			SawAmount(scheduler.Points, "p99 of "+name, threshold.QuantileOf(worst.P99), checks.SecondsOf(pointLimit.Seconds), pointLimit.Source).
			Measure(condition.Latency, worst.P99.Value).Mark("step=" + name)
		if worst.Status.Bad() || worst.Above == 0 { // otherwise the samples are above the last bucket, and may be below the limit
			v.SawAmount(scheduler.Points, "above the limit", threshold.ShareOf(worst.Above, worst.Count), checks.RatioOf(pointLimit.Share), "")
		}
	}
}

// isSlower compares the means last: every p99 beyond the last bucket has the same value.
func isSlower(a, b checks.LatencyVerdict) bool {
	return cmp.Or(
		cmp.Compare(a.Status.Severity(), b.Status.Severity()),
		cmp.Compare(a.P99.Value, b.P99.Value),
		cmp.Compare(a.MeanAbove.AtLeast, b.MeanAbove.AtLeast),
	) > 0
}
