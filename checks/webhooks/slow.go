package webhooks

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed slow.md
var slowDoc string

// Slow looks for admission webhooks that hold requests up.
var Slow = &checks.Check{
	ID:        "webhook-slow",
	Component: collectors.Webhooks,
	Title:     "admission webhooks respond within half a second",
	Doc:       slowDoc,
	Observes:  condition.WebhookSlow,
	Needs:     append([]collectors.Any{apiserver.HookCalls, controllers.Refused}, configNeeds...),
	Remedies: []checks.Remedy{
		{
			Title: "show the latency of each webhook",
			Command: "kubectl get --raw /metrics | grep -E " +
				"'^apiserver_admission_webhook_admission_duration_seconds_(sum|count)'",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "show the webhook's Service, rules and timeout",
			Command: "kubectl get {kind} {obj} -o yaml",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "scale up its backend, narrow its rules or lower its timeoutSeconds",
			Command: `kubectl edit {kind} {obj}`,
			Risk:    checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{slowWarnAt},
	Run:        slow,
}

const (
	// slowWarn is experience: no number is published. It ends at a warning; what
	// runs into the timeout is refused, which is no matter of experience.
	slowWarn   = 0.5
	slowInfo   = 0.1 // mean seconds: a few such webhooks in series reach slowWarn
	slowShare  = 0.01
	slowSource = "project default"
)

// edges are the bounds of the metric's buckets, seconds. Source:
// k8s.io/apiserver/pkg/admission/metrics.
var edges = []float64{0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25}

var slowWarnAt = checks.NewThreshold("warn", checks.InSeconds, slowWarn, "p99 webhook latency", slowSource)

// untilTimeout is the largest edge that a call which timed out is above.
func (h hook) untilTimeout() float64 {
	out := edges[0]
	for _, e := range edges {
		if e <= h.Wait.Seconds() {
			out = e
		}
	}
	return out
}

func slow(p *checks.Pass) {
	calls := readCalls(p)
	for c := range each(p) {
		t := c.target()
		worst := checks.OutOfScope
		var said string
		slower := map[checks.Status][]hook{}
		var latencies []checks.LatencyVerdict
		for _, h := range c {
			s, words, l := latency(p, calls, h)
			if s == checks.OutOfScope {
				continue
			}
			latencies = append(latencies, l)
			if s >= checks.Info {
				slower[s] = append(slower[s], h)
			}
			if s > worst || worst == checks.OutOfScope {
				worst, said = s, c.name(h)+words
			}
		}
		switch {
		case worst != checks.OutOfScope:
			v := p.Judge(t, worst, "%s", said)
			for _, h := range c {
				l := calls.of(h).Calls
				if q, ok := l.Window.Quantile(0.99); ok {
					v.Saw(apiserver.HookCalls, h.Name+" p99", checks.Quantile(q), checks.Seconds(p.At(slowWarnAt)), slowSource).
						Measure(condition.Latency, max(q.Value, v.Numbers[string(condition.Latency)]))
				}
			}
			for _, h := range slower[worst] {
				addDelay(v, h, calls.of(h).Calls.Window)
				h.marks(v, h.Vital())
			}
			v.SampledLatency(latencies...)
		case calls.gap != nil:
			p.Unknown(t, calls.gap)
		default:
			p.Nothing(t, "was not called in the window")
		}
	}
}

// addDelay adds a webhook's mean latency to its configuration's. The API server
// calls mutating webhooks in series and validating ones in parallel.
func addDelay(v *checks.Verdict, h hook, calls metrics.Histogram) {
	if calls.Count == 0 {
		return
	}
	others := v.Numbers[string(condition.Mean)]
	if mean := calls.Sum / calls.Count; h.Kind == webhooks.Mutating {
		v.Measure(condition.Mean, others+mean).Flag(condition.Serial)
	} else {
		v.Measure(condition.Mean, max(others, mean))
	}
}

// latency judges one webhook. It is out of scope where nothing was seen of it.
func latency(p *checks.Pass, calls calls, h hook) (s checks.Status, words string, v checks.LatencyVerdict) {
	tr := calls.of(h)
	timedOut, edge := tr.Calls.Window.Above(h.untilTimeout())
	timedOut = min(timedOut, tr.Failed.Window+tr.Opened.Window)
	// A call that failed and took as long as its timeout has run into it. Where
	// most do, that is no chance, however few were seen. That requests are
	// refused for it is webhook-failing-closed's to say.
	if n := tr.Calls.Window.Count; timedOut > n/2 {
		return checks.Warning, fmt.Sprintf("webhook timing out: %.0f of %s failed after more than %s %s (timeout %s)", timedOut, checks.Count(n, "call"), checks.Seconds(edge), calls.span(), checks.Seconds(h.Wait.Seconds())), v
	}
	if r, ok := refusedBy(p, h); ok {
		if class, _ := interpret.Classify(r.Message, "unreachable", "timeout"); class == "timeout" && tr.Calls.Window.Count == 0 {
			return checks.Warning, fmt.Sprintf("timed out after %s on pod creation for %s; %s missing for up to %s",
				checks.Seconds(h.Wait.Seconds()), checks.Count(r.Objects, "ReplicaSet"), areMissing(r.Missing), checks.Span(r.Oldest)), v
		}
	}
	v = checks.JudgeLatency(tr.Calls, p.Limits([]checks.Limit{{At: slowWarnAt, Share: slowShare, Status: checks.Warning, Source: slowSource}})...)
	switch {
	case v.Status == checks.Unknown:
		return checks.OutOfScope, "", v
	case v.Basis == checks.OverLifetime && v.Status.Bad():
		v.Status = checks.Info // it may be long over
	case v.Status == checks.OK && tr.Calls.Window.Sum > slowInfo*tr.Calls.Window.Count:
		v.Status = checks.Info
	}
	l, since := tr.Calls.Window, ""
	if v.Basis == checks.OverLifetime {
		l, since = tr.Calls.Lifetime, ", since the API server started"
	}
	// The buckets are wide: from 2.5 s to 10 s is one, and no quantile means
	// anything there. The average does.
	return v.Status, fmt.Sprintf("calls take %s on average, %.0f of %.0f above %s%s", checks.Seconds(l.Sum/l.Count), v.Above, v.Count, checks.Seconds(v.Edge), since), v
}

func areMissing(n int) string {
	if n == 1 {
		return "1 is"
	}
	return fmt.Sprintf("%d are", n)
}
