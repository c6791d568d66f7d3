package scheduler

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/model/timeline"
)

func latency(p *checks.Pass, f *collectors.Fact[metrics.Latency], what string, limit checks.Limit) {
	for t, l := range leases.EachLeader(p, scheduler.Elected, f) {
		v := checks.JudgeLatency(l, limit)
		if v.Status == checks.Unknown {
			p.Nothing(t, "scheduled no %s in the window", map[string]string{"attempt": "pod", "pod": "pod at the first attempt"}[what])
			continue
		}
		out := p.Judge(t, v.Status, "%s", v).
			Saw(f, "p99", checks.Quantile(v.P99), checks.Seconds(limit.Seconds), limit.Source).
			Saw(f, "above the limit", fmt.Sprintf("%.0f of %.0f", v.Above, v.Count), checks.Percent(limit.Share), "").
			Measure(condition.Latency, v.P99.Value).Mark(string(v.Basis))
		timeline.Measured(out, v.Basis)
		out.SampledLatency(v)
	}
}
