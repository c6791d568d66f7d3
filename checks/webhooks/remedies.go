package webhooks

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// These stand for the steps of a finding where only the check is described.
var (
	repairAnyCert = checks.Remedy{Title: "renew the serving certificate, or set the caBundle to the CA that signed it", Risk: checks.Disruptive}
	bypassAny     = checks.Remedy{
		Title: "set the webhook's failurePolicy to Ignore; the original configuration is saved", If: cannotWait,
		Action: command.RecipeWith(edit.OpenWebhook, edit.RecipeOptions{Objects: []string{"{name}"}}), Risk: checks.Disruptive,
	}
)

const (
	inUse      = "the webhook is still in use"
	cannotWait = "requests cannot wait for the repair"
)

// change returns the edit of one field in some webhooks of a configuration. It is nil if a name, which may come from a
// file, would mean something else in a path.
func change(hs []hook, op edit.Op, field, value string) checks.Action {
	o := &edit.Object{Resource: hs[0].Kind, Name: hs[0].Config, Owner: hs[0].Owner}
	for _, h := range hs {
		if !plain(h.Name) {
			return nil
		}
		o.Changes = append(o.Changes, edit.Change{Op: op, Name: "webhooks[name=" + h.Name + "]." + field, Value: value})
	}
	return o
}

func plain(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }

// A certFault is the side of a webhook's TLS connection that needs repair.
type certFault int

const (
	servingFault certFault = iota // the certificate expires soon, or is for another name
	expiredFault                  // the certificate has expired
	bundleFault                   // the caBundle is invalid, or is not that of the certificate's CA
	caFault                       // the CA has expired, so both must be replaced
)

// certSteps returns the steps for webhooks whose certificate is refused, or will be.
func certSteps(hs []hook, fault certFault, refused bool) []checks.Remedy {
	if !refused {
		return []checks.Remedy{repairCert(hs, fault, refused)}
	}
	return append([]checks.Remedy{repairCert(hs, fault, refused)}, bypass{failing: hs}.waysOut()...)
}

func repairCert(hs []hook, fault certFault, refused bool) checks.Remedy {
	h := hs[0]
	backend := "Service " + h.Service.ID()
	if h.Service.Name == "" {
		backend = "the webhook's server"
	}
	if r, isManaged := renewManaged(h.Certificate, backend, fault); isManaged && (fault != bundleFault || h.Service.Name == "") {
		return r
	}
	r := checks.Remedy{Risk: checks.Disruptive}
	bundle := bundleOf(h.Kind, h.Config, h.Owner, "webhooks[name="+h.Name+"].clientConfig")
	switch {
	case fault == bundleFault && h.Service.Name != "":
		return trustService(h.Service, bundle)
	case refused && fault != servingFault && h.Service.Name != "":
		return renewService(h.Service, bundle, "", fault)
	case fault == servingFault, fault == expiredFault:
		r.Title = "renew the serving certificate of " + backend + ", and restart the server that presents it"
	default:
		r.Title = "set the caBundle to the CA that signed the certificate of " + backend
		if fault == caFault {
			r.Title = "issue a certificate for " + backend + " from a new CA, and set the caBundle to that CA"
		}
		r.Title += " (replace BASE64_CA)"
		r.Action, r.Cost.Undo = change(hs, edit.Set, "clientConfig.caBundle", "BASE64_CA"), effect.Journal
	}
	return r
}

// renewManaged returns the repair of a certificate that cert-manager issues. certificate is NAMESPACE/NAME, or empty.
func renewManaged(certificate, backend string, fault certFault) (_ checks.Remedy, isManaged bool) {
	namespace, name, _ := strings.Cut(certificate, "/")
	r := checks.Remedy{
		Title:   fmt.Sprintf("renew cert-manager Certificate %s, and restart the pods of %s", certificate, backend),
		Command: "cmctl renew -n " + namespace + " " + name,
		Risk:    checks.Disruptive,
	}
	if fault == caFault {
		r.Title = "renew the issuer's CA, then " + r.Title
	}
	return r, plain(namespace) && plain(name)
}

// bundleOf returns the change of the caBundle below a field of one object.
func bundleOf(resource, name string, owner ownership.Owner, field string) *edit.Object {
	return edit.NewSample(resource, "", name, owner, field+".caBundle", "the CA of the serving certificate")
}

// trustService repairs every caBundle for a Service, of which bundle is one.
func trustService(s webhooks.Service, bundle *edit.Object) checks.Remedy {
	return checks.Remedy{
		Title:  "make every caBundle for Service " + s.ID() + " match the certificate that it serves",
		Action: &edit.CABundle{Namespace: s.Namespace, Service: s.Name, Sample: bundle},
		Unless: "that certificate was retired on purpose",
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Confined: true, Undo: effect.Journal},
	}
}

// renewService repairs a Service whose certificate or CA has expired. certificate is that of cert-manager, or empty.
func renewService(s webhooks.Service, bundle *edit.Object, certificate string, fault certFault) checks.Remedy {
	if r, isManaged := renewManaged(certificate, "Service "+s.ID(), fault); isManaged {
		return r
	}
	return checks.Remedy{
		Title:  "renew the certificate of Service " + s.ID() + ", and make every caBundle for it match",
		Action: &edit.CABundle{Namespace: s.Namespace, Service: s.Name, Renew: true, Sample: bundle},
		Unless: "that certificate has to come from a particular CA",
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: effect.Journal, Restarts: "the pods behind that Service"},
	}
}

// followInjector records the Deployment that keeps a caBundle current. The check needs [addon.Deployments].
func followInjector(p *checks.Pass, v *checks.Verdict, manager string) {
	deployments, _ := checks.One(p, addon.Deployments) // without it, the caBundle is repaired directly
	v.With(addon.Deployment, deployments.OfManager(manager))
}
