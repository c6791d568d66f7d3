package objectedit

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// A bundleField is a caBundle with which the API server verifies a Service.
type bundleField struct {
	resource, name, path string
	webhooks.Caller
	served certificates.Chain
	// replicas are the certificates of all pods behind the Service. It is nil unless each of them was read.
	replicas []certificates.Chain
}

// PlanCABundle plans to make the API server accept the certificate that a Service presents.
// If the backend has only not loaded its new certificate, the plan restarts it. Otherwise it puts the issuer into each caBundle.
func (c *Cluster) PlanCABundle(ctx context.Context, b *edit.CABundle) (*Edit, error) {
	id := b.Namespace + "/" + b.Service
	src, err := live.New(c.dns.source)
	if err != nil {
		return nil, err
	}
	defer src.Close()
	snapshot := collectors.Collect(ctx, src, time.Now(), 0, collectors.Options{}, webhooks.Shown).Snapshot
	stale, err := staleBundles(snapshot, id, time.Now())
	if err != nil {
		return nil, err
	}
	secrets, err := c.listSecrets(ctx, b.Namespace)
	if err != nil {
		return nil, fmt.Errorf("look for the CA in the Secrets of namespace %s: %w", b.Namespace, err)
	}
	stored := storedCertificates(secrets)
	backends, _ := webhooks.Backends.One(snapshot)                                       // staleBundles has used it
	deployments, unlisted := c.deploymentsBehind(ctx, b.Namespace, backends[id].Selects) // only a restart needs them
	if name := outdatedBackend(deployments, stale, stored); name != "" {
		e, err := c.PlanRollout(ctx, &edit.Rollout{Resource: "deployment", Namespace: b.Namespace, Name: name})
		if err == nil {
			e.caution = "the caBundles are right for the certificate in its Secret, but its pods still present an earlier one"
		}
		return e, err
	}
	for i, f := range stale {
		if i > 0 && f.Service.Port == stale[i-1].Service.Port {
			stale[i].replicas = stale[i-1].replicas
		} else {
			stale[i].replicas = readReplicas(ctx, src, f.Service, backends[id])
		}
	}
	hasExpired := func(c *x509.Certificate) bool { return time.Now().After(c.NotAfter) }
	if b.Renew && slices.ContainsFunc(stale[0].served, hasExpired) {
		if unlisted != nil {
			return nil, needing(fmt.Errorf("find the Deployment behind Service %s: %w", id, unlisted), "list on Deployments in namespace "+b.Namespace)
		}
		return c.planRenewal(ctx, stale, deployments, secrets)
	}
	edits, notes, err := addIssuers(stale, stored, time.Now())
	if err != nil {
		return nil, fmt.Errorf("the Service %s: %w", id, err)
	}
	return c.planAll(ctx, "the caBundles for Service "+id, strings.Join(notes, "; "), edits)
}

// planAll plans the edits of several objects as one.
func (c *Cluster) planAll(ctx context.Context, label, note string, edits []*edit.Object) (*Edit, error) {
	var planned []*object
	for _, o := range edits {
		e, err := c.Plan(ctx, o)
		if err != nil {
			return nil, err
		}
		planned = append(planned, e.Objects...)
	}
	return c.newEdit(label, note, planned...), nil
}

// staleBundles returns the caBundles for a Service that do not verify its certificate.
func staleBundles(s *collectors.Snapshot, id string, now time.Time) (stale []bundleField, _ error) {
	all, err := bundleFields(s)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(f bundleField) bool { return f.Service.ID() != id })
	if len(all) == 0 {
		return nil, fmt.Errorf("no webhook or APIService verifies the certificate of Service %s", id)
	}
	answers, gap := webhooks.Shown.Answers(s)
	if gap != nil {
		return nil, fmt.Errorf("read the certificate of Service %s: %w", id, gap)
	}
	for _, f := range all {
		i := slices.IndexFunc(answers, func(a collectors.Answer[certificates.Chain]) bool { return a.Target.Is(f.Service.Door()) })
		if i < 0 {
			return nil, fmt.Errorf("found no pod behind Service %s", id)
		}
		if gap := answers[i].Gap; gap != nil {
			return nil, fmt.Errorf("read the certificate of Service %s: %w", id, gap)
		}
		f.served = answers[i].Value
		if f.Bundle.Vouches(f.served, f.Service.ServerName(), now) != nil {
			stale = append(stale, f)
		}
	}
	if len(stale) == 0 {
		return nil, fmt.Errorf("every caBundle verifies the certificate of Service %s: %w", id, txn.ErrNoChange)
	}
	return stale, nil
}

// bundleFields lists the caBundles of admission webhooks, conversion webhooks and APIServices.
func bundleFields(s *collectors.Snapshot) (all []bundleField, _ error) {
	hooks, hooksGap := webhooks.Configured.One(s)
	extensions, extensionsGap := webhooks.Extensions.One(s)
	conversions, conversionsGap := webhooks.Conversions.One(s)
	for _, gap := range []*collectors.Gap{hooksGap, extensionsGap, conversionsGap} {
		if gap != nil {
			return nil, fmt.Errorf("find the objects that have a caBundle: %w", gap)
		}
	}
	for _, h := range hooks {
		all = append(all, bundleField{resource: h.Kind, name: h.Config, path: "webhooks[name=" + h.Name + "].clientConfig.caBundle", Caller: h.Caller})
	}
	for _, e := range extensions {
		if !e.Insecure {
			all = append(all, bundleField{resource: "apiservice", name: e.Name, path: "spec.caBundle", Caller: webhooks.Caller{Service: e.Service, Bundle: e.Bundle}})
		}
	}
	for _, c := range conversions.By {
		for _, name := range c.CRDs {
			all = append(all, bundleField{resource: "customresourcedefinition", name: name, path: "spec.conversion.webhook.clientConfig.caBundle", Caller: c.Caller})
		}
	}
	return all, nil
}

// A storedChain is the certificates in one key of a Secret.
type storedChain struct {
	secret string
	chain  certificates.Chain
}

// isAcceptedBy reports whether it is a certificate for the Service that all of some caBundles verify.
func (s storedChain) isAcceptedBy(fields []bundleField, now time.Time) bool {
	rejects := func(f bundleField) bool { return f.Bundle.Vouches(s.chain, f.Service.ServerName(), now) != nil }
	return !slices.ContainsFunc(fields, rejects)
}

func (a api) listSecrets(ctx context.Context, namespace string) ([]corev1.Secret, error) {
	var secrets corev1.SecretList
	notOfHelm := url.QueryEscape("type!=helm.sh/release.v1")
	err := a.read(ctx, "/api/v1/namespaces/"+url.PathEscape(namespace)+"/secrets?fieldSelector="+notOfHelm, &secrets)
	return secrets.Items, err
}

// storedCertificates returns the certificates in some Secrets.
func storedCertificates(secrets []corev1.Secret) (stored []storedChain) {
	for _, secret := range secrets {
		for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
			if chain, err := certificates.Read(secret.Data[key]); err == nil && len(chain) > 0 {
				stored = append(stored, storedChain{secret.Name, chain})
			}
		}
	}
	return stored
}

// deploymentsBehind returns the Deployments whose ready pods a Service selects.
func (a api) deploymentsBehind(ctx context.Context, namespace string, selector labels.Set) ([]appsv1.Deployment, error) {
	deployments, err := listAll[appsv1.Deployment](ctx, a, "/apis/apps/v1/namespaces/"+namespace+"/deployments")
	return slices.DeleteFunc(deployments, func(d appsv1.Deployment) bool {
		return len(selector) == 0 || !selector.AsSelector().Matches(labels.Set(d.Spec.Template.Labels)) || d.Status.ReadyReplicas == 0
	}), err
}

// outdatedBackend returns a Deployment that mounts a certificate which all the caBundles accept, or "".
func outdatedBackend(backends []appsv1.Deployment, stale []bundleField, stored []storedChain) string {
	for _, d := range backends {
		if slices.ContainsFunc(stored, func(s storedChain) bool { return mountsSecret(d, s.secret) && s.isAcceptedBy(stale, time.Now()) }) {
			return d.Name
		}
	}
	return ""
}

// addIssuers returns one edit for each object with a stale caBundle, and says where the added certificates come from.
// It removes the certificates that nothing uses.
func addIssuers(stale []bundleField, stored []storedChain, now time.Time) (edits []*edit.Object, notes []string, _ error) {
	if secret := secretOfSuccessor(stale, stored, now); secret != "" {
		return nil, nil, fmt.Errorf("the caBundles are right for the later certificate in Secret %s, "+
			"so the presented one may be retired; restart the pods behind the Service", secret)
	}
	for _, f := range stale {
		issuer, note, err := issuerOf(f.served, f.Service.ServerName(), stored, now)
		if err != nil {
			return nil, nil, err
		}
		kept, fates := f.casInUse(stored, now)
		for _, note := range append([]string{note}, fates...) {
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
		value := base64.StdEncoding.EncodeToString(certificates.Write(append(kept, issuer)))
		if n := len(edits); n == 0 || edits[n-1].Resource != f.resource || edits[n-1].Name != f.name {
			edits = append(edits, &edit.Object{Resource: f.resource, Name: f.name})
		}
		last := edits[len(edits)-1]
		last.Changes = append(last.Changes, edit.Change{Op: edit.Set, Name: f.path, Value: value})
	}
	return edits, notes, nil
}

// secretOfSuccessor returns a Secret whose certificate the caBundles accept, unless that is older than the presented one.
func secretOfSuccessor(stale []bundleField, stored []storedChain, now time.Time) string {
	for _, s := range stored {
		if s.isAcceptedBy(stale, now) && !s.chain[0].NotBefore.Before(stale[0].served[0].NotBefore) {
			return s.secret
		}
	}
	return ""
}

// issuerOf returns the certificate to trust for a served chain. It prefers a CA from a Secret to the end of that chain.
func issuerOf(served certificates.Chain, serverName string, stored []storedChain, now time.Time) (_ *x509.Certificate, note string, _ error) {
	verify := func(root *x509.Certificate) error { return verifyWith(root, served, serverName, now) }
	for _, s := range stored {
		for _, c := range s.chain {
			if c.IsCA && verify(c) == nil {
				return c, fmt.Sprintf("this adds the CA %s from Secret %s", c.Subject, s.secret), nil
			}
		}
	}
	last := served[len(served)-1]
	if err := verify(last); err != nil {
		return nil, "", errors.New("no caBundle can make its certificate valid, so it has to be issued again: " + err.Error())
	}
	return last, fmt.Sprintf("no Secret has the CA, so this adds the presented certificate %s; "+
		"calls fail again once that is replaced, or in %s when it expires", last.Subject, checks.Span(last.NotAfter.Sub(now))), nil
}
