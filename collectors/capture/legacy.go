package capture

import (
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/internal/hop"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// legacyKinds are the texts of transport failures in captures without typed
// gaps, in matching order. They are frozen: do not follow rewordings here.
var legacyKinds = []struct {
	text string
	kind collectors.Kind
}{
	{"connection refused", collectors.ConnRefused},
	{"certificate expired on", collectors.CertExpired},
	{"not resolved", collectors.DNSFailure},
	{"no such host", collectors.DNSFailure},
	{"its certificate is valid only from", collectors.CertNotYetValid},
	{"its certificate is not for", collectors.CertNameMismatch},
	{"its certificate", collectors.CertUntrusted},
	{"x509:", collectors.CertUntrusted},
	{"no CA certificates", collectors.CertUntrusted},
	{"does not speak", collectors.WrongProtocol},
	{"plain HTTP", collectors.WrongProtocol},
	{"closed without an answer", collectors.ConnClosed},
	{"connection reset", collectors.ConnClosed},
	{"EOF", collectors.ConnClosed},
	{"but no answer within", collectors.ResponseTimeout},
	{"TLS was not agreed on within", collectors.TLSTimeout},
	{"TLS handshake timeout", collectors.TLSTimeout},
	{"no route", collectors.NoRoute},
	{"network is unreachable", collectors.NoRoute},
	{"no connection", collectors.NoReaction},
	{"i/o timeout", collectors.NoReaction},
}

var legacyStatus = lazyregexp.New(`(?s)\bHTTP ([1-5]\d\d)[A-Za-z ]*(?:: (.*))?`)

// typeLegacyGap derives the typed fields of a gap from its text. urls are the
// request's alternatives. This is the only code that parses Gap.Detail.
func typeLegacyGap(g *collectors.Gap, urls ...string) *collectors.Gap {
	// The text joins the failures of all URLs. A failed path is the reason only
	// if nothing better was tried; otherwise the direct request is described.
	failed, text := urls[0], g.Detail
	for _, u := range urls[1:] {
		if _, own, ok := strings.Cut(g.Detail, u); ok && g.Reason != collectors.NoPath && !strings.HasPrefix(u, "pod+") {
			failed = u
			text, _, _ = strings.Cut(own, "; pod+")
		}
	}
	g = g.At(failed)
	has := func(s string) bool { return strings.Contains(text, s) }
	if m := legacyStatus().FindStringSubmatch(text); m != nil {
		g.HTTPStatus, _ = strconv.Atoi(m[1]) // three digits
		g.Message = m[2]
	} else if g.Reason == collectors.Forbidden && has(`User "`) {
		g.Message = text
	}
	noResponse := g.TargetFailed() || g.Reason == collectors.NoPath
	switch {
	case g.Kind != "":
	case has("the window was over before it was its turn"):
		g.Kind = collectors.QueueTimeout
	case has("did not accept the client certificate"):
		g.Kind = collectors.ClientCertRejected
	case noResponse && g.HTTPStatus == 0:
		for _, k := range legacyKinds {
			if has(k.text) {
				g.Kind = k.kind
				break
			}
		}
	}
	switch _, reported, byKubelet := strings.Cut(text, "the kubelet reports: "); {
	case has("no credentials could be had"), has("credential plugin did not answer"):
		g.Hop = collectors.HopCredentials
	case has("proxyconnect"):
		g.Hop = collectors.HopProxy
	case has("pods/portforward"):
		g.Hop = collectors.HopAPIServer
	case !strings.HasPrefix(failed, "pod+"):
	case byKubelet:
		g.Message = reported
		g.Hop, g.Kind = hop.StreamFailed(reported)
	case noResponse && g.HTTPStatus != 0:
		g.Hop = hop.Rejected(g.HTTPStatus, g.Message)
	case g.Reason == collectors.NoPath, has("gave no port-forward"):
		g.Hop = collectors.HopTunnel
	}
	return g
}
