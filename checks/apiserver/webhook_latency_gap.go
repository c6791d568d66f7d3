package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed webhook_latency_gap.md
var webhookLatencyGapDoc string

// WebhookLatencyGap looks for writes that wait for webhooks or for a seat,
// which the latency SLI leaves out.
var WebhookLatencyGap = &checks.Check{
	ID:        "apiserver-webhook-latency-gap",
	Component: collectors.APIServer,
	Title:     "webhooks and APF queues add little write latency",
	Doc:       webhookLatencyGapDoc,
	Observes:  condition.AdmissionSlow,
	Needs:     []collectors.Any{apiserver.WriteWait, apiserver.RequestStages},
	Remedies: []checks.Remedy{
		{
			Title: "show the latency of each webhook",
			Command: "kubectl get --raw /metrics | grep -E " +
				"'^apiserver_admission_webhook_admission_duration_seconds_(sum|count)'",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "list the webhook configurations",
			Command: "kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{gapWarnAt},
	Run:        webhookLatencyGap,
}

const (
	// No public source: the check ends at warning.
	gapWarn   = 0.5 // seconds
	gapShare  = 0.01
	gapWrites = 10 // from so many, their mean counts too
	gapSource = "project default"
)

var gapWarnAt = checks.NewThreshold("warn", checks.InSeconds, gapWarn, "that webhooks and queues add to the p99 of writes", gapSource)

func webhookLatencyGap(p *checks.Pass) {
	for t, w := range checks.Each(p, apiserver.WriteWait) {
		whole, without, note := w.Whole.Window, w.Without.Window, ""
		if w.Whole.Elapsed == 0 {
			whole, without, note = w.Whole.Lifetime, w.Without.Lifetime, "measured since the process started"
		}
		slow, ok := whole.Quantile(0.99)
		quick, ok2 := without.Quantile(0.99)
		if !ok || !ok2 {
			p.Nothing(t, "no write request in the window")
			continue
		}
		// A scrape is not atomic: a write that ends during one can be in only one histogram.
		// Its duration is not a wait, and it may be the slowest.
		unpaired := max(0, whole.Count-without.Count)
		// The p99s are estimates between the edges of buckets. What is certain is
		// how many writes the wait has pushed over an edge.
		above, edge := whole.Above(quick.Value + p.At(gapWarnAt))
		before, _ := without.Above(edge)
		pushed := max(0, above-before-unpaired)
		wait := max(0, whole.Sum-whole.MaxSum(unpaired)-without.Sum) / whole.Count
		if wait < 1e-6 { // what adding up many numbers leaves
			wait = 0
		}
		status := checks.OK
		if slow.Value-quick.Value > p.At(gapWarnAt) && metrics.Exceeds(whole.Count, pushed, gapShare) || wait > p.At(gapWarnAt) && whole.Count >= gapWrites {
			status = checks.Warning
		}
		added := checks.Seconds(wait)
		if unpaired > 0 {
			added = "at least " + added
		}
		v := p.Judge(t, status, "write latency p99 is %s, and %s without webhooks and queueing", checks.Quantile(slow), checks.Quantile(quick)).
			Note(checks.NoteReason, "webhooks and queueing add %s on average over %s", added, checks.Count(whole.Count, "write")).
			Note(checks.NoteCaveat, "%s", note).
			SawAmount(apiserver.WriteWait, "gap of the p99s", checks.SecondsOf(slow.Value-quick.Value), checks.SecondsOf(p.At(gapWarnAt)), gapSource).
			SawAmount(apiserver.WriteWait, "pushed over "+checks.BucketName(edge),
				threshold.ShareOf(pushed, whole.Count), checks.RatioOf(gapShare), gapSource).
			Number("gap", slow.Value-quick.Value).Number("wait", wait).Measure(condition.Latency, slow.Value-quick.Value)
		if w.Whole.Elapsed == 0 {
			timeline.Measured(v, checks.OverLifetime)
		}
		if status == checks.OK {
			v.Sampled(whole.Count, pushed, gapShare)
		}
		split(p, v, w.Whole.Window.Sum-w.Without.Window.Sum, func(stage budget.Stage, seconds float64) float64 {
			if stage == budget.Queue || stage == budget.Admission {
				return seconds
			}
			return 0
		})
	}
}
