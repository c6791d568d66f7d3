package certificates

import (
	_ "embed"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed serving_expiring.md
var servingExpiringDoc string

// ServingExpiring checks that no control-plane serving certificate is close to expiry.
var ServingExpiring = &checks.Check{
	ID:        "cert-serving-expiring",
	Component: collectors.Certificates,
	Title:     "no control-plane serving certificate is close to expiry",
	Doc:       servingExpiringDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.Certificate, etcd.Certificate, inventory.Servers, inventory.Served},
	Remedies: []checks.Remedy{
		{Title: "list all certificates by expiry date", Command: "{ktriage certs}", Risk: checks.ReadOnly},
		renewEarly,
	},
	Run: servingExpiring,
}

const (
	// servingWarn and servingCritical are project defaults
	// (kubernetes-mixin has 7 and 1 days, for clients' certificates). What ends
	// takes the component down, so that hours are critical for certain, days a
	// warning.
	servingWarn     = 30 * day
	servingCritical = day
	servingSource   = "project default; kubernetes-mixin KubeClientCertificateExpiration has 7d and 1d"

	// short is how long certificates last at most that a program renews all the
	// time. What renews certificates in Kubernetes does so when 70 to 90% of
	// their time is over (client-go, util/certificate, jitteryDuration), so that
	// less than a tenth left was forgotten, be it of a month or of a day; and
	// less than half of that will not be made up for.
	short         = 45 * day
	shortWarn     = 0.10
	shortCritical = 0.05
	// shortLeast is what the shortest that a control plane is known to renew by
	// itself have left then: OpenShift's of 30 days, at 90%. Nobody is known to
	// renew less, so that a new certificate of two days needs a look, too.
	shortLeast  = 3 * day
	shortSource = "client-go certificate manager: renewed after 70 to 90% of the lifetime"

	day = 24 * time.Hour
)

func servingExpiring(p *checks.Pass) {
	judge(p, "apiserver", apiserver.Certificate)
	judge(p, "etcd", etcd.Certificate)
	rest(p)
}

// rest judges those that nothing else is asked of: kubelets, etcd among its
// members, and what else was given a certificate. What signed one itself is
// verified by nobody, so that its end ends nothing.
func rest(p *checks.Pass) {
	known, gap := checks.One(p, inventory.Servers)
	if gap != nil {
		p.Unknown(target("servers", collectors.Target{}), gap)
		return
	}
	for _, u := range known.Unseen {
		if u.Kind == inventory.APIServer || u.Kind == inventory.EtcdClient || u.Gap.Reason == collectors.Absent {
			continue // judge says so, or there is none
		}
		p.Unknown(inventory.Server{Kind: u.Kind}.Target(), u.Gap)
	}
	for _, x := range known.Servers {
		if x.Kind == inventory.APIServer || x.Kind == inventory.EtcdClient || !x.Named {
			continue
		}
		chain, gap := checks.Of(p, inventory.Served, x.Target())
		if gap != nil {
			if x.Kind == inventory.Kubelet && interpret.TLSInternalError.In(gap.Detail) {
				gap = collectors.Gapf(collectors.Unreachable, "the kubelet shows no serving certificate: it aborts the handshake with \"tls: internal error\"")
			}
			if x.Kind == inventory.Kubelet && gap.Reason == collectors.Unreachable {
				gap = new(*gap)
				gap.Hop, gap.Node = collectors.HopKubelet, x.Node // so a stopped kubelet explains it
			}
			p.Unknown(x.Target(), gap)
			continue
		}
		leaf := chain.Leaf()
		s := lasts(p, leaf)
		if x.Kind != inventory.EtcdPeer || leaf.Subject == leaf.Issuer {
			s = min(s, checks.Warning) // a kubelet's is verified by few, and its end takes nothing down
		}
		says(p, x.Target(), s, leaf, inventory.Served)
	}
}

func judge(p *checks.Pass, of string, f *collectors.Fact[collectors.Cert]) {
	as, gap := checks.All(p, f)
	if gap != nil {
		p.Unknown(target(of, collectors.Target{}), gap)
		return
	}
	for _, a := range as {
		t := target(of, a.Target)
		if a.Gap == nil {
			says(p, t, lasts(p, a.Value), a.Value, f)
			continue
		}
		// A request needs credentials and a valid certificate; a handshake needs neither.
		switch chain, gap := checks.Of(p, inventory.Served, t); {
		case gap == nil:
			says(p, t, lasts(p, chain.Leaf()), chain.Leaf(), inventory.Served)
		case gap.Reason == collectors.OutOfScope:
			p.Unknown(t, gap)
		default:
			p.Unknown(t, a.Gap)
		}
	}
}

// limits is what a certificate should have left, and what it must have.
func limits(c collectors.Cert) (warn, critical time.Duration, source string) {
	if renewed(c) {
		return max(shortLeast, part(c, shortWarn)), min(servingCritical, part(c, shortCritical)), shortSource
	}
	return servingWarn, servingCritical, servingSource
}

func lasts(p *checks.Pass, c collectors.Cert) checks.Status {
	warn, critical, _ := limits(c)
	switch left := c.NotAfter.Sub(p.Now()); {
	case left < critical:
		return checks.Critical
	case left < warn:
		return checks.Warning
	}
	return checks.OK
}

func says(p *checks.Pass, t collectors.Target, s checks.Status, c collectors.Cert, f collectors.Any) {
	left := c.NotAfter.Sub(p.Now())
	warn, _, source := limits(c)
	v := p.Judge(t, s, "serving certificate %s", expiry(p, c)).About(servedSubject(t)).
		Record(f, timeLeft(p.Now(), "notAfter", c.NotAfter, warn, source)).
		Saw(f, "subject", c.Subject, "", "").
		Number("left", left.Seconds())
	if left < 0 && serverOf(t) != condition.Kubelet { // few clients verify a kubelet
		v.Observes(condition.CertExpired).On(serverOf(t), t.Node).With(condition.Server, string(serverOf(t)))
		if serverOf(t) == condition.APIServer {
			v.Remedy(renewExpired)
		}
	}
}

func expiry(p *checks.Pass, c collectors.Cert) string {
	left, date := c.NotAfter.Sub(p.Now()), c.NotAfter.UTC().Format(time.DateOnly)
	if left < 0 {
		return fmt.Sprintf("expired %s ago, on %s", checks.Span(left), date)
	}
	return fmt.Sprintf("expires in %s, on %s", checks.Span(left), date)
}

// timeLeft measures the remaining validity against its minimum. It is printed as the time of expiry.
func timeLeft(now time.Time, field string, notAfter time.Time, minimum time.Duration, source string) checks.Measurement {
	left := checks.SpanOf(notAfter.Sub(now)).As("%s", notAfter.UTC().Format(time.RFC3339))
	return checks.Measurement{Field: field, Value: left, Limit: checks.SpanOf(minimum), Floor: true, Source: source}
}

// servedSubject names the serving certificate of a target. Without a node, the name includes the instance.
func servedSubject(t collectors.Target) condition.Ref {
	name := t.Name
	if t.Node != "" {
		name, _, _ = cut(t.Name)
	}
	return condition.Ref{Kind: condition.RefCertificate, Program: serverOf(t), Node: t.Node, Name: name}
}

// programOf maps the kinds of TLS servers to their programs.
var programOf = map[string]condition.Program{
	inventory.APIServer: condition.APIServer, inventory.Kubelet: condition.Kubelet,
	inventory.EtcdClient: condition.Etcd, inventory.EtcdPeer: condition.Etcd,
	inventory.Scheduler: condition.Scheduler, inventory.Controllers: condition.Controllers,
	inventory.Cloud: condition.CloudController,
}

func serverOf(t collectors.Target) condition.Program {
	kind, _, _ := cut(t.Name)
	return programOf[kind]
}

// renewed reports whether the certificate is of those that a program renews.
func renewed(c collectors.Cert) bool {
	return !c.NotBefore.IsZero() && c.NotAfter.Sub(c.NotBefore) < short
}

// part is a share of how long the certificate lasts.
func part(c collectors.Cert, share float64) time.Duration {
	return time.Duration(share * float64(c.NotAfter.Sub(c.NotBefore)))
}

// target is a certificate as a thing that is judged: "certificates/etcd/cp-1".
func target(of string, t collectors.Target) collectors.Target {
	if t.Name != "" {
		of += "/" + t.Name
	}
	return collectors.Target{Component: collectors.Certificates, Name: of, Node: t.Node}
}
