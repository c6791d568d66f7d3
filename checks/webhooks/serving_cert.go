package webhooks

import (
	"crypto/x509"
	_ "embed"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/addon"
)

//go:embed serving_cert.md
var servingCertDoc string

// ServingCert looks at the certificates that webhooks really show.
var ServingCert = &checks.Check{
	ID:        "webhook-serving-cert",
	Component: collectors.Webhooks,
	Title:     "every webhook's serving certificate matches its caBundle",
	Doc:       servingCertDoc,
	Observes:  condition.Hazard,
	Needs:     append([]collectors.Any{webhooks.Shown, webhooks.Conversions, webhooks.Backends, cluster.Clock, addon.Deployments}, configNeeds...),
	Remedies: []checks.Remedy{
		{
			Title: "show the certificate that the webhook serves",
			Command: "kubectl -n {service-ns} port-forward service/{service-name} 18443:{service-port} & sleep 2; openssl " +
				"s_client -connect 127.0.0.1:18443 -servername {service-name}.{service-ns}.svc </dev/null | " +
				"openssl x509 -noout -subject -issuer -dates -ext subjectAltName; kill $!",
			Risk: checks.ReadOnly,
		},
		{
			Title: "show the caBundle that the API server verifies the webhook's certificate with",
			Command: "kubectl get {kind} {obj} -o yaml | grep -m1 caBundle: | awk '{print $2}' | base64 -d | " +
				"openssl x509 -noout -subject -dates",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "check that cert-manager and its CA injector are running",
			Command: "kubectl get pods -A | grep -iE 'cainjector|cert-manager'",
			Risk:    checks.ReadOnly,
		},
		repairAnyCert,
	},
	Thresholds: []*checks.Threshold{servingSoonAt, servingLateAt},
	Run:        servingCert,
}

const (
	// servingSoon is a heuristic, and advice only: most operators renew by
	// themselves, many with a day to go. servingLate is what even those keep.
	servingSoon   = 7 * 24 * time.Hour
	servingLate   = 12 * time.Hour
	servingSource = "project default"
)

var (
	servingSoonAt = checks.NewThreshold("info", checks.InSeconds, checks.Secs(servingSoon), "remaining validity", servingSource)
	servingLateAt = checks.NewThreshold("warn", checks.InSeconds, checks.Secs(servingLate), "remaining validity", servingSource)
)

func servingCert(p *checks.Pass) {
	backends, backendGap := checks.One(p, webhooks.Backends)
	for c := range each(p) {
		worst := assessment{status: checks.OutOfScope}
		var nobody string
		var unseen *collectors.Gap
		inside := false
		var bad, refused []hook
		for _, h := range c {
			if h.Service.Name == "" {
				continue
			}
			inside = true
			if b, gap := backends[h.Service.ID()], backendGap; gap == nil && b.Trouble(h.Service) != "" {
				nobody = b.Trouble(h.Service)
				continue
			}
			chain, gap := checks.Of(p, webhooks.Shown, h.Service.Door())
			if gap != nil {
				unseen = nameService(gap, h.Service)
				continue
			}
			found, no := shown(p, clock.Server(p), chain, h.Caller, h.impact())
			if found.status.Bad() {
				bad = append(bad, h)
			}
			if no {
				refused = append(refused, h)
			}
			if found.status > worst.status {
				worst = found.of(c, h)
			}
		}
		switch {
		case !inside:
			p.Nothing(c.target(), "is called by URL at %s, which is not checked", c[0].Host)
		case unseen != nil && !worst.status.Bad():
			p.Unknown(c.target(), unseen)
		case worst.status == checks.OutOfScope:
			p.Nothing(c.target(), "no backend to read a certificate from: %s", nobody)
		default:
			v := worst.report(p, c.target())
			for _, h := range c {
				if chain, gap := checks.Of(p, webhooks.Shown, h.Service.Door()); gap == nil {
					sawChain(p, v, h.Name, chain)
				}
			}
			if len(refused) > 0 {
				bad = refused // a certificate that only expires soon explains no failure
			}
			if len(bad) > 0 {
				chain, _ := checks.Of(p, webhooks.Shown, bad[0].Service.Door())
				fault := shownFault(clock.Server(p), chain, bad[0].Caller)
				v.OnlyRemedy(certSteps(bad, fault, len(refused) > 0)...)
				if fault == bundleFault {
					followInjector(p, v, bad[0].CAManager)
				}
				if len(refused) > 0 || fault == bundleFault {
					blameBundles(v, bad[0].Service)
				}
			}
			for _, h := range bad {
				h.marks(v, h.Vital())
			}
			for _, h := range refused {
				v.Observes(condition.WebhookCertInvalid).Mark("refused=" + h.Name)
			}
		}
	}
	converters(p, backends, backendGap)
}

// converters judges the conversion webhooks, by one of their definitions.
func converters(p *checks.Pass, backends map[string]webhooks.Backend, backendGap *collectors.Gap) {
	cs, gap := checks.One(p, webhooks.Conversions)
	if gap != nil {
		p.Unknown(collectors.Target{Component: collectors.Webhooks, Name: "customresourcedefinition"}, gap)
		return
	}
	for _, c := range cs.By {
		t := definition(c.CRDs[0])
		if c.Service.Name == "" {
			p.Nothing(t, "is converted by URL at %s, which is not checked", c.Host)
			continue
		}
		if trouble := backends[c.Service.ID()].Trouble(c.Service); backendGap == nil && trouble != "" {
			p.Nothing(t, "no backend to read a certificate from: %s", trouble)
			continue
		}
		chain, gap := checks.Of(p, webhooks.Shown, c.Service.Door())
		if gap != nil {
			p.Unknown(t, nameService(gap, c.Service))
			continue
		}
		of := checks.Count(c.Count, "CustomResourceDefinition")
		found, refused := shown(p, clock.Server(p), chain, c.Caller, impact{checks.Critical, "objects of " + of + " cannot be converted", nil})
		v := sawChain(p, found.report(p, t).About(crdRef(c.CRDs[0])), c.Service.ID(), chain)
		if refused {
			v.Observes(condition.WebhookCertInvalid).Mark("refused=" + c.Service.ID())
		}
		bundle := bundleOf("customresourcedefinition", c.CRDs[0], c.Owner, "spec.conversion.webhook.clientConfig")
		switch fault := shownFault(clock.Server(p), chain, c.Caller); {
		case refused && fault == bundleFault:
			blameBundles(v.OnlyRemedy(trustService(c.Service, bundle)), c.Service)
		case refused && fault != servingFault:
			blameBundles(v.OnlyRemedy(renewService(c.Service, bundle, c.Certificate, fault)), c.Service)
		}
	}
}

// blameBundles makes one problem of all the objects that do not accept a Service's certificate.
func blameBundles(v *checks.Verdict, s webhooks.Service) { v.With(addon.Faulty, "Service "+s.ID()) }

func sawChain(p *checks.Pass, v *checks.Verdict, name string, chain certificates.Chain) *checks.Verdict {
	leaf := chain.Leaf()
	return v.Saw(webhooks.Shown, name+" subject", leaf.Subject, "", "").
		Saw(webhooks.Shown, name+" issuer", leaf.Issuer, "", "").
		Record(webhooks.Shown, checks.Measurement{
			Field: name + " notAfter", Value: validity(p, leaf.NotAfter), Limit: checks.SpanOf(p.Span(servingLateAt)), Floor: true, Source: servingSource,
		})
}

// shown judges what a server shows to who is to trust it, and tells whether the
// API server refuses it.
func shown(p *checks.Pass, now time.Time, chain certificates.Chain, c webhooks.Caller, i impact) (found assessment, refused bool) {
	leaf := chain.Leaf()
	left := leaf.NotAfter.Sub(now)
	switch {
	case left < 0:
		return i.causedBy("Service %s serves a certificate that expired %s ago", c.Service.ID(), checks.Span(left)), true
	case leaf.NotBefore.After(now):
		return i.causedBy("Service %s serves a certificate that is not valid for another %s", c.Service.ID(), checks.Span(leaf.NotBefore.Sub(now))), true
	}
	if c.Bundle.Certs > 0 && !c.Bundle.Expired(now) { // what else is wrong with a bundle, webhook-cabundle-bad says
		if err := c.Bundle.Vouches(chain, c.Service.ServerName(), now); err != nil {
			return i.causedBy("Service %s serves %s", c.Service.ID(), whyNot(err, c.Service.ServerName())), true
		}
	}
	words := fmt.Sprintf("Service %s serves a certificate signed by its caBundle, valid for %s", c.Service.ID(), checks.Span(left))
	if c.Bundle.Certs == 0 {
		words = fmt.Sprintf("Service %s serves a certificate valid for %s", c.Service.ID(), checks.Span(left))
	}
	switch {
	case left < p.Span(servingLateAt):
		return assess(min(i.status, checks.Warning), "%s", words), false
	case left < p.Span(servingSoonAt):
		return assess(checks.Info, "%s", words), false
	}
	return assess(checks.OK, "%s", words), false
}

// shownFault tells which side needs repair, if a certificate is refused or expires soon.
func shownFault(now time.Time, chain certificates.Chain, c webhooks.Caller) certFault {
	switch {
	case c.Bundle.Expired(now):
		return caFault
	case now.After(chain.Leaf().NotAfter):
		return expiredFault
	case c.Bundle.Certs > 0 && errors.As(c.Bundle.Vouches(chain, c.Service.ServerName(), now), new(x509.UnknownAuthorityError)):
		return bundleFault
	}
	return servingFault
}

// whyNot puts into words why a chain is not trusted.
func whyNot(err error, name string) string {
	var unknown x509.UnknownAuthorityError
	var host x509.HostnameError
	switch {
	case errors.As(err, &unknown):
		return "a certificate not signed by its caBundle"
	case errors.As(err, &host):
		return "a certificate that is not valid for " + name
	}
	return "a certificate that does not verify (" + err.Error() + ")"
}

// nameService puts the Service's name into a gap of [webhooks.Shown], which is read without it.
func nameService(gap *collectors.Gap, s webhooks.Service) *collectors.Gap {
	named := *gap
	named.Detail = strings.Replace(gap.Detail, "behind the Service", "behind Service "+s.ID(), 1)
	return &named
}
