package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed encryption_kms.md
var encryptionKMSDoc string

// EncryptionKMS looks for a key management service that is slow or fails: what is
// encrypted by its keys can then be neither read nor written.
var EncryptionKMS = &checks.Check{
	ID:        "apiserver-encryption-kms",
	Component: collectors.APIServer,
	Title:     "the KMS provider responds",
	Doc:       encryptionKMSDoc,
	Observes:  condition.EncryptionFailing,
	Needs:     []collectors.Any{apiserver.Encryptions},
	Remedies: []checks.Remedy{
		{
			Title:   "show the KMS health checks",
			Command: "kubectl get --raw '/healthz?verbose' 2>&1 | grep kms",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check that the KMS plugin is running",
			Command: "{crictl} ps -a | grep -i kms",
			Risk:    checks.ReadOnly,
			Where:   effect.EachControlPlaneNode,
		},
		{
			Title: "start the KMS plugin or restore its access to the key; never remove the provider, which alone can decrypt the stored objects",
			Risk:  checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{kmsSlowAt},
	Run:        encryptionKMS,
}

const (
	// No public source: the check ends at warning.
	kmsSlow   = 1.0 // seconds
	kmsSource = "heuristic"
)

var kmsLimits = []checks.Limit{{At: kmsSlowAt, Seconds: kmsSlow, Share: 0.01, Status: checks.Warning, Source: kmsSource}}

var kmsSlowAt = checks.NewThreshold("warn", checks.InSeconds, kmsSlow, "p99 KMS call latency", kmsSource)

func encryptionKMS(p *checks.Pass) {
	for t, e := range checks.Each(p, apiserver.Encryptions) {
		failed, code := worstGrowth(e.Failed)
		if !e.Used && e.Reloads.Lifetime == 0 {
			p.Nothing(t, "no KMS provider in use")
			continue
		}
		j := checks.JudgeLatency(e.Calls, p.Limits(kmsLimits)...)
		in := "in " + checks.Span(e.Elapsed)
		var v *checks.Verdict
		switch {
		case e.Elapsed == 0 && failed.Lifetime > 0:
			v = p.Info(t, "%s to KMS failed since startup (gRPC code %s)", checks.Count(failed.Lifetime, "call"), code).
				Note(checks.NoteCaveat, rateUnknown, e.Broken)
		case failed.Window == 1 && e.Done.Window == 0:
			v = p.Warn(t, "the only call to KMS %s failed (gRPC code %s)", in, code).With(condition.Code, code)
			v.Observation.Says = condition.Suggests // only the API server's log says why
		case failed.Window > 0:
			v = p.Warn(t, "%.0f of %s to KMS failed %s (gRPC code %s)", failed.Window, checks.Count(failed.Window+e.Done.Window, "call"), in, code).
				With(condition.Code, code)
			v.Observation.Says = condition.Suggests
		case e.Reloads.Window > 0:
			v = p.Warn(t, "encryption configuration reload failed %s (%s)", in, checks.Count(e.Reloads.Window, "time")).
				WithEffect("the old configuration stays in effect").Mark("reload")
		case j.Status == checks.Unknown:
			p.Nothing(t, "no KMS calls in the window; %s since startup", checks.Count(e.Done.Lifetime, "call"))
			continue
		default:
			v = p.Judge(t, j.Status, "KMS latency %s", threshold.DescribeLatency(j, "call"))
			timeline.Measured(v, j.Basis)
			v.SampledLatency(j)
		}
		v.SawAmount(apiserver.Encryptions, "failed", checks.CountOf(failed.Window), checks.CountOf(0), kmsSource).
			SawAmount(apiserver.Encryptions, "p99", threshold.QuantileOf(j.P99), checks.SecondsOf(p.At(kmsSlowAt)), kmsSource).
			Number("failed", failed.Window).Measure(condition.Latency, j.P99.Value)
	}
}
