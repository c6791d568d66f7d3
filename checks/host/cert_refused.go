package host

import (
	"crypto/x509"
	_ "embed"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
)

//go:embed cert_refused.md
var certRefusedDoc string

// CertRefused checks that each certificate is signed by the CA that the other end of its connection trusts.
var CertRefused = &checks.Check{
	ID:        "host-cert-refused",
	Component: collectors.Host,
	Title:     "the components on this node trust each other's certificates",
	Doc:       certRefusedDoc,
	Observes:  condition.CertUntrusted,
	Needs:     []collectors.Any{host.Nodes, host.Named, host.Health},
	Remedies: []checks.Remedy{
		showIssuer,
		{
			Title:   "reissue the certificates and restart the components",
			Command: `{renew-certs}`,
			Risk:    checks.Disruptive,
			If:      "the CA on this node is the cluster's CA",
			Cost:    effect.Cost{Restarts: "the node's control-plane components"},
		},
	},
	Run: certRefused,
}

var showIssuer = checks.Remedy{
	Title:   "show the certificate's issuer",
	Command: `openssl x509 -in {file} -noout -issuer -subject -dates`,
	Risk:    checks.ReadOnly,
	Where:   effect.Node,
}

// issuers holds the CA from which kubeadm renews each certificate. Both are relative to /etc/kubernetes/pki.
var issuers = map[string]string{
	"apiserver.crt": "ca.crt", "apiserver-kubelet-client.crt": "ca.crt", "front-proxy-client.crt": "front-proxy-ca.crt",
	"apiserver-etcd-client.crt": "etcd/ca.crt", "etcd/server.crt": "etcd/ca.crt", "etcd/peer.crt": "etcd/ca.crt",
}

// renewable reports whether kubeadm would renew a certificate from a CA, and that CA issued all the others that
// kubeadm renews from it. Otherwise the flag or the CA may be what is wrong, and a renewal would spread the fault.
func renewable(fs host.Files, cert, ca *host.File, now time.Time) (ok bool) {
	const pki = "/etc/kubernetes/pki/"
	from := func(file string) bool { return pki+issuers[strings.TrimPrefix(file, pki)] == ca.Path }
	for _, f := range fs.Named {
		if f.Path != cert.Path && f.Certs != "" && from(f.Path) {
			if ok = graph.Refused(f.Certs, ca.Certs, x509.ExtKeyUsageAny, now) == ""; !ok {
				return false
			}
		}
	}
	return ok && from(cert.Path)
}

func certRefused(p *checks.Pass) {
	g, ok := setupOf(p)
	if !ok {
		return
	}
	edges := g.Trusts()
	if len(edges) == 0 {
		p.Nothing(self(p), "no certificate and CA pairs in the flags on this node")
	}
	for _, e := range edges {
		t := placeNamed(p, string(e.Program)+"/"+e.Setting)
		if e.State == graph.Resolves && e.Setting == "peer-cert-file" && wrongPeerName(p, t, e.File) {
			continue
		}
		v := judge(p, t, e)
		if v == nil {
			continue
		}
		v.With(condition.Role, string(e.Program))
		if e.Other == nil { // none of its clients is known
			v.Status = checks.Warning
		}
		if e.Other == nil || e.File.Certs == "" && e.File.Server != "" { // a CA, or a kubeconfig
			if e.Stale == nil {
				v.OnlyRemedy(listDirectory, restoreFile)
			}
			continue
		}
		v.Saw(host.Named, "trusted by", e.Other.Path, "", "").With(condition.Role, string(e.Other.Role))
		switch {
		case e.Stale != nil: // a renewal would not restart etcd, which reads its CAs only at startup
		case e.Other.Keyless: // kubeadm skips the certificates of an external CA, and still succeeds
			v.OnlyRemedy(showIssuer, checks.Remedy{
				Title: "correct the flag, or reissue {file} on a machine that has the CA's key; this node does not have that key", Risk: checks.Disruptive, Where: effect.Node,
			})
		case renewable(g.Named, e.File, e.Other, p.Now()):
			r := checks.Remedy{Title: "reissue the certificates and restart the components", Command: `{renew-certs}`, Risk: checks.Disruptive, Cost: effect.Harmless}
			if e.Program != host.Etcd && e.Other.Role != host.Etcd {
				r.Cost.Restarts = "the node's API server"
			}
			v.Remedy(r)
		}
	}
}
