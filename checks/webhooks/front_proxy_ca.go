package webhooks

import (
	_ "embed"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed front_proxy_ca.md
var frontProxyCADoc string

// FrontProxyCA looks for extension API servers that do not accept the API server.
var FrontProxyCA = &checks.Check{
	ID:        "front-proxy-ca-broken",
	Component: collectors.Webhooks,
	Title:     "extension API servers trust the front-proxy certificate",
	Doc:       frontProxyCADoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{webhooks.Extensions, inventory.Trusted, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title: "show the front-proxy CA that extension API servers trust",
			Command: "kubectl -n kube-system get configmap extension-apiserver-authentication -o " +
				"jsonpath='{.data.requestheader-client-ca-file}' | openssl x509 -noout -subject -dates",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "verify the front-proxy client certificate",
			Command: "openssl verify -CAfile {etc pki/front-proxy-ca.crt} {etc pki/front-proxy-client.crt}",
			Risk:    checks.ReadOnly,
			Where:   effect.ControlPlaneNode,
		},
	},
	Run: frontProxyCA,
}

func frontProxyCA(p *checks.Pass) {
	t := collectors.Target{Component: collectors.Webhooks, Name: "front-proxy"}
	es, gap := checks.One(p, webhooks.Extensions)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	if len(es) == 0 {
		p.Nothing(t, "no aggregated APIs")
		return
	}
	tr, gap := checks.One(p, inventory.Trusted)
	var refused []string
	for _, e := range es {
		if e.Known && !e.Available && interpret.BackendRejectedProxy.In(e.Message) {
			refused = append(refused, e.GroupVersion())
		}
	}
	ca := condition.Ref{Kind: condition.RefCertificate, Name: "front-proxy-ca"}
	groups := checks.Count(len(es), "extension API group")
	switch {
	case gap != nil:
		p.Unknown(t, gap)
	case tr.Front.Broken != "":
		p.Critical(t, "the front-proxy CA is invalid (%s)", tr.Front.Broken).About(ca).WithEffect("%s cannot be served", groups).
			Observes(condition.FrontProxyUntrusted).Mark("refused=front-proxy")
	case tr.Front.Expired(clock.Server(p)):
		p.Critical(t, "the front-proxy CA expired %s ago", checks.Span(tr.Front.Until.Sub(clock.Server(p)))).About(ca).WithEffect("%s cannot be served", groups).
			Saw(inventory.Trusted, "requestheader-client-ca-file until", tr.Front.Until.UTC().String(), "", "").
			Observes(condition.FrontProxyUntrusted).Mark("refused=front-proxy")
	case tr.Front.Empty():
		p.Warn(t, "no front-proxy CA is published").About(ca).
			WithEffect("extension API servers cannot authenticate proxied requests (%s)", groups)
	case len(refused) == len(es):
		p.Warn(t, "every extension API server rejects the API server with 401 Unauthorized: %s", checks.List(refused, 3)).About(ca).
			Saw(webhooks.Extensions, "refused", strings.Join(refused, ", "), "", "").
			Observes(condition.FrontProxyUntrusted).Mark("refused=front-proxy")
	default:
		p.OK(t, "the front-proxy CA is valid for %s (%s)", checks.Span(tr.Front.Until.Sub(clock.Server(p))), groups).
			Saw(inventory.Trusted, "requestheader-client-ca-file until", tr.Front.Until.UTC().String(), "", "")
	}
}
