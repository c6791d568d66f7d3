package graph

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// Trusts resolves each certificate to the CA at the other end of its connection, if that is on this node. A CA file has an edge
// of its own only if it verifies nothing here and has no CA in it.
func (g *Graph) Trusts() (edges []*Edge) {
	var serving *host.File // the API server's certificate, if it is the only one and nothing speaks against it
	used := map[string]bool{}
	for i := range setup.Table() {
		row := &setup.Table()[i]
		cert, usage := g.usable(setup.Name{Program: row.Program, Setting: row.Names()[0]}), x509.ExtKeyUsageClientAuth
		if row.To == setup.ServerPair || row.ServesWith != "" && g.named(row.Program, row.ServesWith) != nil {
			usage = x509.ExtKeyUsageServerAuth
		}
		// The API server's clients may get another certificate by SNI. Older captures may lack its own.
		serves := row.To == setup.ServerPair && row.Program == condition.APIServer
		if cert == nil || serves && (cert.Certs == "" || g.Node.Flag(host.APIServer, "tls-sni-cert-key", "") != "") {
			continue
		}
		e := edgeOf(cert)
		if ca := g.usable(row.VerifiedBy...); ca != nil && !(serves && ca.Certs == "") {
			edges, used[ca.Path] = append(edges, g.verify(e, row.Verifier, cert, cert.Certs, ca, ca.Certs, usage)), true
		}
		if serves && !e.Broken() {
			serving = cert
		}
	}
	for i := range g.Named.Named {
		f := &g.Named.Named[i]
		if to := rowOf(f).To; to == setup.Kubeconfig && f.CA+f.Client != "" && g.isAPIServer(f.Server) {
			if e := g.kubeconfig(f, serving); e.State != Unknown {
				edges = append(edges, e)
			}
		} else if names, leaves := subjects(f.Certs); to == setup.ClientCA && leaves && !used[f.Path] {
			used[f.Path] = true
			e := &Edge{Program: f.Role, Setting: f.Flag, File: f, Stale: g.stale(setup.OnChange, f)}
			edges = append(edges, e.is(WrongContent, "%s is no CA, but the certificate of %s, so %s trusts no other client", describe(f), names[0], f.Role))
		}
	}
	return edges
}

// usable returns the file of the first setting that the node has, unless Files or Keys reports that file.
func (g *Graph) usable(settings ...setup.Name) *host.File {
	for _, s := range settings {
		if files := g.named(s.Program, s.Setting); len(files) > 0 {
			f := files[0]
			if g.file(f).Broken() || f.Lacks != "" && f.Keys != "" {
				return nil
			}
			return f
		}
	}
	return nil
}

// kubeconfig verifies both ends of a connection to this node's API server.
func (g *Graph) kubeconfig(f, serving *host.File) *Edge {
	e := &Edge{Program: f.Role, Setting: f.Flag, File: f, Partial: true}
	if serving != nil && f.CA != "" {
		g.verify(e, string(f.Role), serving, serving.Certs, f, f.CA, x509.ExtKeyUsageServerAuth)
	}
	// A kubelet replaces the certificate that its kubeconfig embeds.
	ca := g.usable(setup.Name{Program: condition.APIServer, Setting: "client-ca-file"})
	if !e.Broken() && ca != nil && ca.Certs != "" && f.Client != "" && f.Role != host.Kubelet {
		g.verify(e, "the API server", f, f.Client, ca, ca.Certs, x509.ExtKeyUsageClientAuth)
	}
	return e
}

func (g *Graph) verify(e *Edge, verifier string, cert *host.File, chain string, ca *host.File, roots string, usage x509.ExtKeyUsage) *Edge {
	if e.Other, e.Unread = ca, cmp.Or(cert.Unread, ca.Unread); e.Unread != nil {
		return e
	}
	why := Refused(chain, roots, usage, g.now)
	if why == "" && ca.CA != "" {
		return e.is(Resolves, "%s is signed by the CA in %s", cert.Path, ca.Path)
	} else if why == "" {
		return e.is(Resolves, "%s is signed by %s", cert.Path, ca.Path)
	}
	e.Stale = g.stale(setup.OnChange, cert, ca)
	return e.is(Untrusted, "%s does not trust %s: %s", verifier, cert.Path, why).
		because("the certificate in %s must be signed by a CA in %s=%s", Written(cert), Written(ca), ca.Path).involves(cert, ca)
}

// Refused says why those that trust the CAs would refuse a certificate, or returns "". Its dates are no part of that.
func Refused(leaf, cas string, usage x509.ExtKeyUsage, at time.Time) string {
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
	if at.After(chain[0].NotAfter) {
		at = chain[0].NotAfter
	} else if at.Before(chain[0].NotBefore) {
		at = chain[0].NotBefore
	}
	_, err = chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{usage}, CurrentTime: at})
	var invalid x509.CertificateInvalidError
	switch {
	case err == nil, errors.As(err, &invalid) && invalid.Reason == x509.Expired: // of the CA, which ca-expiring reports
		return ""
	case !errors.As(err, new(x509.UnknownAuthorityError)):
		return strings.TrimPrefix(err.Error(), "x509: ")
	}
	signer := chain[len(chain)-1].Issuer.CommonName
	trusted, leaves := subjects(cas)
	if leaves {
		return fmt.Sprintf("signed by %q, not by %s, which is no CA", signer, trusted[0])
	} else if slices.Contains(trusted, strconv.Quote(signer)) {
		return fmt.Sprintf("signed by a different CA that is also named %q", signer)
	}
	return fmt.Sprintf("signed by %q, not by %s", signer, checks.List(trusted, 3))
}

// subjects returns the quoted names in a bundle, and whether it has only certificates that cannot sign.
func subjects(bundle string) (names []string, leaves bool) {
	certs, _ := certificates.Read([]byte(bundle)) // Refused reports a malformed one
	leaves = len(certs) > 0
	for _, c := range certs {
		names, leaves = append(names, strconv.Quote(c.Subject.CommonName)), leaves && !c.IsCA && c.Version == 3
	}
	return names, leaves
}
