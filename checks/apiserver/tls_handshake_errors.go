package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed tls_handshake_errors.md
var tlsHandshakeErrorsDoc string

// TLSHandshakeErrors looks for clients that connect and do not come past TLS.
var TLSHandshakeErrors = &checks.Check{
	ID:        "apiserver-tls-handshake-errors",
	Component: collectors.APIServer,
	Title:     "TLS handshakes with the API server succeed",
	Doc:       tlsHandshakeErrorsDoc,
	Observes:  condition.TLSFailing,
	Needs:     []collectors.Any{apiserver.Accesses},
	Remedies: []checks.Remedy{
		{
			Title: "count handshake errors by client address and reason",
			Command: `{logs kube-apiserver} | sed -nE 's/.*TLS handshake error from ([^ ]*):[0-9]+:/\1/p' | sort | ` +
				"uniq -c | sort -rn | head",
			Risk: checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{handshakeRateAt},
	Run:        tlsHandshakeErrors,
}

const (
	// No public source: the check ends at warning.
	handshakeRate   = 1.0 // a second
	handshakeFew    = 10.0
	handshakeSource = "heuristic"
)

var handshakeRateAt = checks.NewThreshold("warn", checks.InRate, handshakeRate, "handshakes that fail", handshakeSource)

func tlsHandshakeErrors(p *checks.Pass) {
	for t, a := range checks.Each(p, apiserver.Accesses) {
		if a.Elapsed == 0 && a.Handshakes.Lifetime < handshakeFew {
			p.OK(t, "%s failed since startup", checks.Count(a.Handshakes.Lifetime, "TLS handshake"))
			continue
		}
		if a.Elapsed == 0 {
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "%.0f since startup; current rate unknown: %s", a.Handshakes.Lifetime, a.Broken))
			continue
		}
		n := a.Handshakes.Window
		rate := n / a.Elapsed.Seconds()
		s := checks.OK
		if n >= handshakeFew && rate > p.At(handshakeRateAt) {
			s = checks.Warning
		}
		p.Judge(t, s, "%s failed in %s", checks.Count(n, "TLS handshake"), checks.Span(a.Elapsed)).
			Note(checks.NoteDetail, "%.0f failed since startup", a.Handshakes.Lifetime).
			SawAmount(apiserver.Accesses, "failed", checks.RateOf(rate), rateAs("%.0f/s", p.At(handshakeRateAt)), handshakeSource).Number("rate", rate)
	}
}
