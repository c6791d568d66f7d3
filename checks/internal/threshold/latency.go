package threshold

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// A Latency is a histogram that [checks.JudgeLatency] compares with limits.
type Latency struct {
	Input  Input[metrics.Latency]
	Limits []checks.Limit // worst first
	Name   string         // begins the cause: "scheduling attempt latency"
	Idle   string         // reported if there are no observations to judge
	// WindowOnly prevents a verdict on the process's lifetime when there is only one sample.
	WindowOnly bool
}

// NewLatency completes a check that judges a latency histogram.
func NewLatency(c checks.Check, l Latency) *checks.Check {
	var thresholds []*checks.Threshold
	for _, limit := range slices.Backward(l.Limits) {
		thresholds = append(thresholds, limit.At)
	}
	return l.Input.complete(c, l.judge, thresholds...)
}

func (l Latency) judge(p *checks.Pass, t collectors.Target, histogram metrics.Latency) {
	result := checks.JudgeLatency(histogram, p.Limits(l.Limits)...)
	overLifetime := result.Basis == checks.OverLifetime
	if result.Status == checks.Unknown || (l.WindowOnly && overLifetime) {
		p.Nothing(t, "%s", l.Idle)
		return
	}
	period := ""
	if overLifetime {
		period = " since the process started"
	}
	limit := checks.SecondsOf(result.Limit.Seconds)
	v := p.Judge(t, result.Status, "%s p99 is %s%s (threshold %s)", l.Name, checks.Quantile(result.P99), period, limit).
		Note(checks.NoteDetail, "%.0f of %.0f measurements were above %s", result.Above, result.Count, checks.Seconds(result.Edge)).
		SawAmount(l.Input.Fact, "p99", QuantileOf(result.P99), limit, result.Limit.Source).
		SawAmount(l.Input.Fact, "above the limit", ShareOf(result.Above, result.Count), checks.RatioOf(result.Limit.Share), "").
		Measure(condition.Latency, result.P99.Value)
	if !l.WindowOnly {
		timeline.Measured(v.Mark(string(result.Basis)), result.Basis)
	}
	v.SampledLatency(result)
}

// DescribeLatency continues the name of a latency: "p99 is 1.2s, and 27 of 37 requests took over 1s".
// The noun names what was timed.
func DescribeLatency(v checks.LatencyVerdict, noun string) string {
	if v.Status == checks.Unknown {
		return "was not measured"
	}
	s := fmt.Sprintf("p99 is %s, and %.0f of %s took over %s", checks.Quantile(v.P99), v.Above, checks.Count(v.Count, noun), checks.Seconds(v.Edge))
	if v.Basis == checks.OverLifetime && v.Status.Bad() { // a p99 estimated from wide buckets can exceed the age of a young process
		s = fmt.Sprintf("was over %s for %.0f of %s", checks.Seconds(v.Edge), v.Above, checks.Count(v.Count, noun))
	}
	switch mean := v.MeanAbove; {
	case mean == metrics.Bounds{}:
	case mean.AtLeast > v.Limit.Seconds:
		s += " (on average at least " + checks.Seconds(mean.AtLeast) + ")"
	case mean.AtMost <= v.Limit.Seconds:
		s += " (on average at most " + checks.Seconds(mean.AtMost) + ")"
	default:
		s += fmt.Sprintf(" (on average between %s and %s)", checks.Seconds(mean.AtLeast), checks.Seconds(mean.AtMost))
	}
	if v.Basis == checks.OverLifetime {
		s += " since the process started"
	}
	return s
}
