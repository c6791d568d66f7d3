package host

import (
	"cmp"
	"crypto/x509"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed cert_refused.md
var certRefusedDoc string

// CertRefused looks whether the API server and etcd trust each other's certificates.
var CertRefused = &checks.Check{
	ID:        "host-cert-refused",
	Component: collectors.Host,
	Title:     "the API server and etcd trust each other's certificates",
	Doc:       certRefusedDoc,
	Observes:  condition.CertUntrusted,
	Needs:     []collectors.Any{host.Nodes, host.Named, host.Health},
	Remedies: []checks.Remedy{
		{
			Title:   "show the certificate's issuer",
			Command: `openssl x509 -in {file} -noout -issuer -subject -dates`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "reissue the certificates and restart the components",
			Command: `{renew-certs}`,
			Risk:    checks.Disruptive,
			If:      "the CA is the right one",
		},
	},
	Run: certRefused,
}

// refused tells why a certificate would be refused by those that trust the CAs;
// that it has ended, or is not valid yet, is no part of it.
func refused(leaf, cas string, usage x509.ExtKeyUsage, now time.Time) string {
	chain, err := certificates.Read([]byte(leaf))
	if err != nil || len(chain) == 0 {
		return "the file contains no certificate"
	}
	roots, between := x509.NewCertPool(), x509.NewCertPool()
	if !roots.AppendCertsFromPEM([]byte(cas)) {
		return "the CA file contains no certificate"
	}
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	at := now
	if at.After(chain[0].NotAfter) {
		at = chain[0].NotAfter
	}
	if at.Before(chain[0].NotBefore) {
		at = chain[0].NotBefore
	}
	_, err = chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between,
		KeyUsages: []x509.ExtKeyUsage{usage}, CurrentTime: at})
	var unknown x509.UnknownAuthorityError
	var invalid x509.CertificateInvalidError
	switch {
	case err == nil:
		return ""
	case errors.As(err, &unknown):
		signer, trusted := chain[len(chain)-1].Issuer.CommonName, names(cas)
		if slices.Contains(trusted, strconv.Quote(signer)) {
			return fmt.Sprintf("signed by a different CA that is also named %q", signer)
		}
		return fmt.Sprintf("signed by %q, not by %s", signer, checks.List(trusted, 3))
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "" // of the CA: ca-expiring and cert-files-expiring tell
	}
	return strings.TrimPrefix(err.Error(), "x509: ")
}

// issuers holds the CA from which kubeadm renews each certificate. Both are relative to /etc/kubernetes/pki.
var issuers = map[string]string{
	"apiserver.crt": "ca.crt", "apiserver-kubelet-client.crt": "ca.crt", "front-proxy-client.crt": "front-proxy-ca.crt",
	"apiserver-etcd-client.crt": "etcd/ca.crt", "etcd/server.crt": "etcd/ca.crt", "etcd/peer.crt": "etcd/ca.crt",
}

// renewable reports whether kubeadm would renew a certificate from a CA, and that CA issued all the others that
// kubeadm renews from it. Otherwise the flag or the CA may be what is wrong, and a renewal would spread the fault.
func renewable(fs host.Files, cert, ca host.File, now time.Time) (ok bool) {
	const pki = "/etc/kubernetes/pki/"
	from := func(f host.File) bool { return pki+issuers[strings.TrimPrefix(f.Path, pki)] == ca.Path }
	for _, f := range fs.Named {
		if f.Path != cert.Path && f.Certs != "" && from(f) {
			if ok = refused(f.Certs, ca.Certs, x509.ExtKeyUsageAny, now) == ""; !ok {
				return false
			}
		}
	}
	return ok && from(cert)
}

// names are those of the authorities in a file, in quotes.
func names(cas string) []string {
	cs, err := certificates.Read([]byte(cas))
	if err != nil {
		return nil
	}
	var out []string
	for _, c := range cs {
		out = append(out, strconv.Quote(c.Subject.CommonName))
	}
	return out
}

func certRefused(p *checks.Pass) {
	fs, ok := namedFiles(p)
	if !ok {
		return
	}
	any := false
	for _, x := range setup.Trusts {
		cert, ok1 := fs.Of(host.Role(x.Of), x.Cert)
		ca, ok2 := fs.Of(host.Role(x.By), x.CA)
		if !ok1 || !ok2 || cert.Missing || ca.Missing {
			continue
		}
		any = true
		t := collectors.Target{Component: collectors.Host, Name: string(x.Of) + "/" + x.Cert, Node: nodeName(p)}
		if u := cmp.Or(cert.Unread, ca.Unread); u != nil {
			p.Unknown(t, u.Gap())
			continue
		}
		if why := refused(cert.Certs, ca.Certs, x.Usage, p.Now()); why != "" {
			v := p.Critical(t, "%s does not trust %s: %s (--%s, verified by --%s=%s)", x.Who, cert.Path, why, x.Cert, x.CA, ca.Path).
				Saw(host.Named, "trusted by", ca.Path, "", "").
				With(condition.Role, string(x.Of), string(x.By)).With(fileKey, cert.Path)
			if renewable(fs, cert, ca, p.Now()) {
				r := checks.Remedy{Title: "reissue the certificates and restart the components", Command: `{renew-certs}`, Risk: checks.Disruptive, Cost: effect.Harmless}
				if x.Of != condition.Etcd && x.By != condition.Etcd {
					r.Cost.Restarts = "the node's API server"
				}
				v.Remedy(r)
			}
			continue
		}
		if x.Cert == "peer-cert-file" && wrongPeerName(p, t, cert) {
			continue
		}
		p.OK(t, "%s is signed by %s", cert.Path, ca.Path).Saw(host.Named, "trusted by", ca.Path, "", "")
	}
	if !any {
		p.Nothing(self(p), "no certificate and CA pairs in the flags on this node")
	}
}
