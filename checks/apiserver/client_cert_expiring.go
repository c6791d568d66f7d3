package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed client_cert_expiring.md
var clientCertExpiringDoc string

// ClientCertExpiring looks for clients whose certificate is about to expire, or
// has.
var ClientCertExpiring = &checks.Check{
	ID:        "client-cert-expiring",
	Component: collectors.APIServer,
	Title:     "clients' certificates are valid for more than a week",
	Doc:       clientCertExpiringDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.ClientCertificates},
	Remedies: []checks.Remedy{
		{
			Title:   "list certificates by expiry date",
			Command: "{ktriage certs}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check the kubelet's client certificate on each node",
			Command: "openssl x509 -enddate -subject -noout -in {kubelet-cert}",
			Risk:    checks.ReadOnly,
			Where:   effect.Described,
		},
	},
	Thresholds: []*checks.Threshold{certShareAt},
	Run:        clientCertExpiring,
}

const (
	// Source: kubernetes-mixin, KubeClientCertificateExpiration: p1 below 7
	// days, and below 1 day. The second is critical there; here it is not,
	// because the metric does not tell whose certificate it is, and some are
	// made to live for hours.
	certWeek   = 7 * 24 * 3600.0
	certDay    = 24 * 3600.0
	certShare  = 0.01
	certSource = "kubernetes-mixin KubeClientCertificateExpiration"
)

var certShareAt = checks.NewThreshold("share", checks.InRatio, certShare, "of the requests with a client certificate", certSource)

func clientCertExpiring(p *checks.Pass) {
	for t, l := range checks.Each(p, apiserver.ClientCertificates) {
		h, window := l.Window, true
		if l.Elapsed == 0 {
			h, window = l.Lifetime, false
		}
		if h.Count == 0 {
			p.Nothing(t, "no requests with a client certificate %s", over(l.Elapsed, l.Uptime))
			continue
		}
		expired, soon, week := below(h, 0), below(h, certDay), below(h, certWeek)
		span := over(l.Elapsed, l.Uptime)
		// Before the window, old certificates count that were renewed since.
		status := func(k float64) checks.Status {
			switch {
			case !metrics.Exceeds(h.Count, k, p.At(certShareAt)):
				return checks.OK
			case !window:
				return checks.Info
			}
			return checks.Warning
		}
		worst, n, when := checks.OK, week, "expires within a week"
		for _, x := range []struct {
			n    float64
			when string
		}{{week, "expires within a week"}, {soon, "expires within a day"}, {expired, "has expired"}} {
			if s := status(x.n); s != checks.OK && s >= worst {
				worst, n, when = s, x.n, x.when
			}
		}
		if worst == checks.OK && expired > 0 { // a few may be a forgotten client
			worst, n, when = checks.Info, expired, "has expired"
		}
		v := p.Judge(t, worst, "%.0f of %.0f requests with a client certificate %s used one that %s", n, h.Count, span, when)
		if expired > 0 {
			v.Observes(condition.ClientCertExpired).Mark("expired")
		}
		v.SawAmount(apiserver.ClientCertificates, "within 7 days", checks.RatioOf(week/h.Count), checks.RatioOf(p.At(certShareAt)), certSource).
			SawAmount(apiserver.ClientCertificates, "within 1 day", checks.RatioOf(soon/h.Count), checks.RatioOf(p.At(certShareAt)), certSource).
			SawAmount(apiserver.ClientCertificates, "expired", checks.CountOf(expired), checks.CountOf(0), certSource).
			Number("week", week/h.Count).Number("day", soon/h.Count).Number("expired", expired)
	}
}

// below counts the observations of at most a limit that is a bucket's edge.
func below(h metrics.Histogram, limit float64) float64 {
	n, edge := h.Above(limit)
	if edge > limit*(1+1e-9) {
		return 0 // the histogram does not have the edge
	}
	return h.Count - n
}
