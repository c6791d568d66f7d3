package objectedit

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/internal/analysis/pki"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// installers begin the names of the field managers that write a certificate once, and do not renew it.
var installers = []string{"kubectl", "helm", "kustomize", "argocd", "terraform", "hashicorp", "ktriage"}

// planRenewal replaces the expired certificate that the pods behind a Service present. stale has every caBundle for it.
func (c *Cluster) planRenewal(ctx context.Context, stale []bundleField, backends []appsv1.Deployment, secrets []corev1.Secret) (*Edit, error) {
	service, expired := stale[0].Service, stale[0].served[0]
	if len(backends) != 1 {
		return nil, fmt.Errorf("found %d running Deployments behind Service %s, and not one; renew its certificate by hand", len(backends), service.ID())
	}
	backend := backends[0]
	secret, field := mountedCopy(expired, backend, secrets)
	if name := secret.Annotations["cert-manager.io/certificate-name"]; name != "" {
		return nil, usererr.Hint(fmt.Errorf("cert-manager has not renewed Secret %s", secret.Name),
			fmt.Sprintf("kubectl -n %s describe certificate %s says why", secret.Namespace, name))
	}
	if err := c.tryCreatingPod(ctx, backend.Namespace); err != nil {
		return nil, usererr.Hint(fmt.Errorf("the pods behind Service %s could not be replaced: %w", service.ID(), err),
			"first make the webhook skip namespace "+backend.Namespace+", or set its failurePolicy to Ignore")
	}
	if field == "" || programThatWrote(secret, field) != "" {
		e, err := c.PlanRollout(ctx, &edit.Rollout{Resource: "deployment", Namespace: backend.Namespace, Name: backend.Name})
		if err == nil {
			e.caution = "the certificate does not come from a Secret that an installer has written, so the pods probably renew it when they start"
			e.doubt = "ktriage has not read the certificate of the new pods; run ktriage doctor"
		}
		return e, err
	}
	renewed, err := selfSign(expired, secret, time.Now())
	if err != nil {
		return nil, err
	}
	stale = slices.Clone(stale)
	for i := range stale {
		stale[i].served = certificates.Chain{renewed}
	}
	edits, _, err := addIssuers(stale, nil, time.Now())
	if err != nil {
		return nil, fmt.Errorf("the Service %s: %w", service.ID(), err)
	}
	value := base64.StdEncoding.EncodeToString(certificates.Write([]*x509.Certificate{renewed}))
	edits = append(edits, &edit.Object{Resource: "secrets", Namespace: secret.Namespace, Name: secret.Name, Changes: []edit.Change{
		{Op: edit.Set, Name: fmt.Sprintf("data[%q]", field), Value: value},
		{Op: edit.Restart, Name: "deployment/" + backend.Name},
	}})
	note := fmt.Sprintf("this puts a self-signed certificate for the same key and names into Secret %s; nothing renews it before it expires on %s; "+
		"the journal keeps a copy of that Secret", secret.Name, renewed.NotAfter.UTC().Format(time.DateOnly))
	e, err := c.planAll(ctx, "the certificate of Service "+service.ID(), note, edits)
	if err == nil {
		e.isGenerated = true
	}
	return e, err
}

// mountedCopy returns the Secret of a Deployment that has a certificate, and the field of its data. The field is "" if there is none.
func mountedCopy(cert *x509.Certificate, d appsv1.Deployment, secrets []corev1.Secret) (_ corev1.Secret, field string) {
	for _, secret := range secrets {
		if !mountsSecret(d, secret.Name) {
			continue
		}
		// A Secret with a self-signed certificate may have it as its CA too.
		for _, field := range slices.Concat([]string{corev1.TLSCertKey}, slices.Sorted(maps.Keys(secret.Data))) {
			chain, _ := certificates.Read(secret.Data[field])
			holdsKey := pki.PrivateKey(secret.Data[field]) != nil
			if len(chain) > 0 && chain[0].Equal(cert) && !strings.HasPrefix(field, "ca") && !holdsKey {
				return secret, field
			}
		}
	}
	return corev1.Secret{}, ""
}

func mountsSecret(d appsv1.Deployment, name string) bool {
	return slices.ContainsFunc(d.Spec.Template.Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil && v.Secret.SecretName == name })
}

// programThatWrote returns the field manager of a field of a Secret's data, unless that is an installer.
func programThatWrote(secret corev1.Secret, field string) string {
	for _, m := range secret.ManagedFields {
		isInstaller := slices.ContainsFunc(installers, func(name string) bool { return strings.HasPrefix(strings.ToLower(m.Manager), name) })
		if !isInstaller && m.FieldsV1 != nil && strings.Contains(m.FieldsV1.String(), `"f:`+field+`"`) {
			return m.Manager
		}
	}
	return ""
}

// selfSign returns a certificate with the names and the key of an expired one. It cannot sign others.
func selfSign(expired *x509.Certificate, secret corev1.Secret, now time.Time) (*x509.Certificate, error) {
	for _, content := range secret.Data {
		key := pki.PrivateKey(content)
		if key == nil || pki.KeyID(key.Public()) != pki.KeyID(expired.PublicKey) {
			continue
		}
		template := &x509.Certificate{
			RawSubject:            expired.RawSubject,
			DNSNames:              expired.DNSNames,
			IPAddresses:           expired.IPAddresses,
			NotBefore:             now.Add(-time.Hour), // the API server's clock may be behind
			NotAfter:              now.AddDate(0, 0, pki.DefaultDays),
			KeyUsage:              pki.KeyUsage(key.Public()),
			ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
			BasicConstraintsValid: true,
		}
		der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
		if err != nil {
			return nil, err
		}
		return x509.ParseCertificate(der)
	}
	return nil, errors.New("the key of the expired certificate is not in Secret " + secret.Name)
}
