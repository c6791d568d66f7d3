package webhooks

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/addon"
)

//go:embed apiservice_cert.md
var aPIServiceCertDoc string

// APIServiceCert looks at the certificates that extension API servers really show.
var APIServiceCert = &checks.Check{
	ID:        "apiservice-cert",
	Component: collectors.Webhooks,
	Title:     "every extension API server's certificate matches its APIService",
	Doc:       aPIServiceCertDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{webhooks.Extensions, webhooks.Shown, webhooks.Backends, cluster.Clock, addon.Deployments},
	Remedies: []checks.Remedy{
		{
			Title: "show the APIService's caBundle",
			Command: "kubectl get {kind} {obj} -o jsonpath='{.spec.caBundle}' | base64 -d | " +
				"openssl x509 -noout -subject -dates",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "show the APIService's Service and conditions",
			Command: "kubectl get {kind} {obj} -o yaml",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "set the APIService's spec.caBundle to the CA of the certificate that its backend serves, or renew that certificate",
			Command: `kubectl edit {kind} {obj}`,
			Risk:    checks.Disruptive,
		},
	},
	Thresholds: []*checks.Threshold{servingSoonAt, servingLateAt},
	Run:        aPIServiceCert,
}

func aPIServiceCert(p *checks.Pass) {
	es, ok := extensions(p)
	if !ok {
		return
	}
	backends, backendGap := checks.One(p, webhooks.Backends)
	for _, e := range es {
		t := extension(e.Name)
		left := e.Bundle.Until.Sub(clock.Server(p))
		chain, gap := checks.Of(p, webhooks.Shown, e.Service.Door())
		fails := impact{checks.Warning, e.GroupVersion() + " is not served", nil}
		switch trouble := backends[e.Service.ID()].Trouble(e.Service); {
		case e.Insecure:
			p.Info(t, "the certificate of %s is not verified (insecureSkipTLSVerify)", e.GroupVersion()).About(apiServiceRef(e.Name)).
				Saw(webhooks.Extensions, "insecureSkipTLSVerify", "true", "false", "good practice: a caBundle")
		case e.Bundle.Redacted:
			p.Info(t, "its caBundle is redacted in the input").About(apiServiceRef(e.Name))
		case e.Bundle.Broken != "":
			p.Warn(t, "its caBundle is invalid (%s)", e.Bundle.Broken).About(apiServiceRef(e.Name)).WithEffect("%s", fails.words).
				Observes(condition.WebhookCertInvalid).Mark("refused=" + e.Name)
		case e.Bundle.Expired(clock.Server(p)):
			p.Warn(t, "its caBundle expired %s ago", checks.Span(left)).About(apiServiceRef(e.Name)).WithEffect("%s", fails.words).
				Observes(condition.WebhookCertInvalid).Mark("refused=" + e.Name)
		case backendGap == nil && trouble != "":
			p.Nothing(t, "no backend to read a certificate from: %s", trouble)
		case gap != nil:
			p.Unknown(t, nameService(gap, e.Service))
		default:
			caller := webhooks.Caller{Service: e.Service, Bundle: e.Bundle}
			found, refused := shown(p, clock.Server(p), chain, caller, fails)
			v := sawChain(p, found.report(p, t).About(apiServiceRef(e.Name)), e.Name, chain)
			if refused {
				v.Observes(condition.WebhookCertInvalid).Mark("refused=" + e.Name)
			}
			bundle := bundleOf("apiservice", e.Name, e.Owner, "spec")
			switch fault := shownFault(clock.Server(p), chain, caller); {
			case refused && fault == bundleFault:
				followInjector(p, v, e.CAManager)
				blameBundles(v.OnlyRemedy(trustService(e.Service, bundle)), e.Service)
			case refused && fault != servingFault:
				blameBundles(v.OnlyRemedy(renewService(e.Service, bundle, e.Certificate, fault)), e.Service)
			}
		}
	}
}
