package apiserver

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed loopback_cert_age.md
var loopbackCertAgeDoc string

// LoopbackCertAge looks for instances that have run nearly as long as the
// certificate by which they talk to themselves is valid.
var LoopbackCertAge = &checks.Check{
	ID:        "apiserver-loopback-cert-age",
	Component: collectors.APIServer,
	Title:     "no API server outlives its own loopback certificate",
	Doc:       loopbackCertAgeDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.Processes},
	Remedies: []checks.Remedy{
		{
			Title:   "restart the API server, and wait until it is ready",
			Command: "{restart kube-apiserver}",
			Cost:    effect.Cost{Restarts: "the API server", NamesRestart: true},
			Risk:    checks.Disruptive,
			Where:   effect.EachControlPlaneNode,
		},
	},
	Thresholds: []*checks.Threshold{loopbackWarnAt, loopbackCriticalAt},
	Run:        loopbackCertAge,
}

const (
	day = 24 * time.Hour
	// The certificate is made when the process starts. Source: k8s.io/apiserver,
	// pkg/server/options/serving_with_loopback.go: one year up to 1.32, three
	// years and a day (maxAge) from 1.33.
	loopbackShort = 365 * day
	loopbackLong  = (3*365 + 1) * day
	loopbackSince = 33
	// Five days are enough to restart some instances by day, a month to plan it.
	loopbackCritical = 5 * day
	loopbackWarn     = 35 * day
	loopbackSource   = "k8s.io/apiserver serving_with_loopback.go"
)

var (
	loopbackWarnAt     = checks.NewThreshold("warn", checks.InSeconds, checks.Secs(loopbackWarn), "remaining validity", loopbackSource)
	loopbackCriticalAt = checks.NewThreshold("critical", checks.InSeconds, checks.Secs(loopbackCritical), "remaining validity", loopbackSource)
)

func loopbackCertAge(p *checks.Pass) {
	for t, x := range checks.Each(p, apiserver.Processes) {
		life := loopbackLong
		switch {
		case x.Minor == 0 && x.Uptime > loopbackShort-p.Span(loopbackWarnAt):
			p.Unknown(t, collectors.Gapf(collectors.Absent, "uptime is %s; the version, which determines the certificate's lifetime, is unknown", checks.Span(x.Uptime)))
			continue
		case x.Minor < loopbackSince: // or not known, and young by either measure
			life = loopbackShort
		}
		left := life - x.Uptime
		status, limit := checks.OK, p.Span(loopbackWarnAt)
		switch {
		case left <= 0:
			// It should have failed by now. That it has not shows that its life
			// is another: a backport to a patch release is not known here.
			p.Warn(t, "uptime of %s exceeds the expected lifetime of the loopback certificate (%s)", checks.Span(x.Uptime), checks.Span(life)).
				SawAmount(apiserver.Processes, "uptime", checks.SpanOf(x.Uptime), checks.SpanOf(life), loopbackSource)
			continue
		case left < p.Span(loopbackCriticalAt):
			status, limit = checks.Critical, p.Span(loopbackCriticalAt)
		case left < p.Span(loopbackWarnAt):
			status = checks.Warning
		}
		p.Judge(t, status, "the loopback certificate expires in %s", checks.Span(left)).
			Note(checks.NoteReason, "uptime is %s", checks.Span(x.Uptime)).
			Record(apiserver.Processes, checks.Measurement{
				Field: "left", Value: checks.SpanOf(left), Limit: checks.SpanOf(limit), Floor: true, Source: loopbackSource,
			}).Number("left", left.Seconds())
	}
}
