package webhooks

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed ca_bundle_bad.md
var caBundleBadDoc string

// CABundleBad looks for webhooks whose certificate the API server cannot accept.
var CABundleBad = &checks.Check{
	ID:        "webhook-cabundle-bad",
	Component: collectors.Webhooks,
	Title:     "every webhook has a valid caBundle",
	Doc:       caBundleBadDoc,
	Observes:  condition.WebhookCertInvalid,
	Needs:     append([]collectors.Any{controllers.Refused, cluster.Clock, addon.Deployments}, configNeeds...),
	Remedies: []checks.Remedy{
		{
			Title: "show the first webhook's caBundle",
			Command: "kubectl get {kind} {obj} -o jsonpath='{.webhooks[0].clientConfig.caBundle}' | base64 -d | " +
				"openssl x509 -noout -subject -dates",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "check that the CA injector is running",
			Command: "kubectl get pods -A | grep -iE 'cainjector|cert-manager'",
			Risk:    checks.ReadOnly,
		},
		repairAnyCert,
	},
	Thresholds: []*checks.Threshold{bundleSoonAt, bundleWarnAt},
	Run:        caBundleBad,
}

const (
	// bundleSoon and bundleWarn are experience; no number is published. Many
	// operators renew what is valid for days only, a day before it ends, so
	// that weeks are advice and hours are trouble.
	bundleSoon = 30 * 24 * time.Hour
	bundleWarn = 12 * time.Hour
)

var (
	bundleSoonAt = checks.NewThreshold("info", checks.InSeconds, checks.Secs(bundleSoon), "remaining validity", "project default")
	bundleWarnAt = checks.NewThreshold("warn", checks.InSeconds, checks.Secs(bundleWarn), "remaining validity", "project default")
)

func caBundleBad(p *checks.Pass) {
	for c := range each(p) {
		var worst assessment
		var bad []hook
		for _, h := range c {
			found := bundle(p, h)
			if found.status.Bad() {
				bad = append(bad, h)
			}
			if found.status > worst.status {
				worst = found.of(c, h)
			}
		}
		v := worst.report(p, c.target())
		for _, h := range c {
			sawBundle(p, v, h)
		}
		if refused := slices.DeleteFunc(slices.Clone(bad), func(h hook) bool { return !bundleRejected(p, h) }); len(refused) > 0 {
			fault := faultOf(p, refused[0])
			v.OnlyRemedy(certSteps(refused, fault, true)...)
			if fault == bundleFault && refused[0].Service.Name != "" {
				followInjector(p, v, refused[0].CAManager)
				blameBundles(v, refused[0].Service)
			}
		} else if worst.status.Bad() {
			v.Observes(condition.Hazard).OnlyRemedy(certSteps(bad, caFault, false)...)
		}
		for _, h := range bad {
			h.marks(v, h.Vital())
			if r, ok := refusedBy(p, h); ok {
				v.Saw(controllers.Refused, r.Example, r.Message, "", "")
			}
		}
	}
}

func sawBundle(p *checks.Pass, v *checks.Verdict, h hook) {
	field, limit := h.Name+" caBundle until", checks.SpanOf(p.Span(bundleWarnAt))
	if h.Bundle.Certs == 0 {
		v.Saw(webhooks.Configured, field, "no certificate", limit.Text, "project default")
		return
	}
	v.Record(webhooks.Configured, checks.Measurement{
		Field: field, Value: validity(p, h.Bundle.Until), Limit: limit, Floor: true, Source: "project default",
	})
}

// validity is the time that a certificate has left, printed as its expiry date.
func validity(p *checks.Pass, until time.Time) checks.Amount {
	return checks.SpanOf(until.Sub(clock.Server(p))).As("%s", until.UTC().Format(time.RFC3339))
}

// bundle judges what one webhook's caBundle, and what became of calls, say.
func bundle(p *checks.Pass, h hook) assessment {
	b, i := h.Bundle, h.impact()
	if r, ok := refusedBy(p, h); ok {
		if certificateRejected(r.Message) {
			s := checks.Warning
			if len(h.Vital()) > 0 {
				s = checks.Critical
			}
			found := assess(s, "the API server cannot call the webhook (%s)", why(r.Message))
			found.Effect = checks.Count(r.Missing, "pod") + " cannot be created"
			found.addRefusal(r, true)
			return found
		}
	}
	left := b.Until.Sub(clock.Server(p))
	switch {
	case b.Redacted:
		return assess(checks.Info, "its caBundle is redacted in the input")
	case b.Broken != "":
		return i.causedBy("its caBundle is invalid (%s)", b.Broken)
	case b.Expired(clock.Server(p)):
		return i.causedBy("its caBundle expired %s ago", checks.Span(left))
	case b.Empty() && h.Service.Name != "":
		// Calls fail for certain, unless the API server's host trusts the CA. Where
		// one was seen to fail, that was the first question.
		return assess(checks.Info, "its caBundle is empty, and no public CA signs for Service %s", h.Service.ID())
	case b.Empty():
		return assess(checks.OK, "uses the API server's system trust store")
	case b.From.After(clock.Server(p)):
		return assess(min(i.status, checks.Warning), "a certificate in its caBundle is not valid for another %s", checks.Span(b.From.Sub(clock.Server(p))))
	case left < p.Span(bundleWarnAt):
		return assess(min(i.status, checks.Warning), "its caBundle expires in %s", checks.Span(left))
	case left < p.Span(bundleSoonAt):
		return assess(checks.Info, "its caBundle expires in %s", checks.Span(left))
	}
	return assess(checks.OK, "its caBundle is valid for %s", checks.Span(left))
}

// bundleRejected reports whether calls fail already, as opposed to after an expiry to come.
func bundleRejected(p *checks.Pass, h hook) bool {
	r, _ := refusedBy(p, h)
	return certificateRejected(r.Message) || h.Bundle.Broken != "" || h.Bundle.Expired(clock.Server(p)) || h.Bundle.From.After(clock.Server(p))
}

// faultOf tells from the caBundle, and from the error of a call, what keeps a webhook from being called.
func faultOf(p *checks.Pass, h hook) certFault {
	r, _ := refusedBy(p, h)
	m, _ := interpret.Message(interpret.APIServer, r.Message)
	switch {
	case h.Bundle.Expired(clock.Server(p)):
		return caFault
	case m.Error != nil && m.Error.Condition == condition.CertExpired:
		return expiredFault
	case m.Error != nil && m.Error.Condition != condition.CertUntrusted && certificateRejected(r.Message):
		return servingFault
	}
	return bundleFault
}
