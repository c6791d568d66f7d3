package host

import (
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/graph"
)

// reissuePeer needs no restart: etcd reads its certificate for each connection. kubeadm writes none while the old one is
// there, and etcd cannot start without one, so the old pair is put back unless the new one is valid for the member's name.
func reissuePeer(name string) checks.Remedy {
	verify := "-verify_hostname "
	if net.ParseIP(name) != nil {
		verify = "-verify_ip "
	}
	return checks.Remedy{
		Title: "reissue the peer certificate",
		Cost:  effect.Cost{Confined: true},
		Command: `(cd {etc pki/etcd} && ls ca.key && mv --backup=numbered peer.crt peer.key /root/ || exit; ` +
			`{kubeadm} init phase certs etcd-peer && openssl verify -partial_chain -CAfile ca.crt ` + verify + command.Quote(name) + ` peer.crt && exit; ` +
			`cp -p /root/peer.crt /root/peer.key .; exit 1)`,
		Risk: checks.Disruptive,
		If:   "the node's host name and default address are those of the etcd member (otherwise add --config to the kubeadm command)",
	}
}

// wrongPeerName reports a peer certificate that the other members reject for its names. A sole member has no peer
// to do so, and stays healthy.
func wrongPeerName(p *checks.Pass, t collectors.Target, cert *host.File) bool {
	n, _ := checks.One(p, host.Nodes)
	health, _ := checks.One(p, host.Health)
	chain, err := certificates.Read([]byte(cert.Certs))
	urls := n.Flag(host.Etcd, "initial-advertise-peer-urls", "")
	name, _, _ := net.SplitHostPort(graph.HostPorts(urls)[0])
	failing := slices.ContainsFunc(health, func(e host.Endpoint) bool { return e.Role == host.Etcd && e.Status != notFound && !e.Healthy() })
	if err != nil || len(chain) == 0 || name == "" || !strings.HasPrefix(urls, "https:") || !failing || chain[0].VerifyHostname(name) == nil {
		return false
	}
	valid := slices.Clone(chain[0].DNSNames)
	for _, ip := range chain[0].IPAddresses {
		valid = append(valid, ip.String())
	}
	v := p.Critical(t, "peer certificate %s is not valid for this member's address %s", cert.Path, name).About(processOf(p, host.Etcd)).
		WithEffect("the other members reject the certificate").
		Note(checks.NoteReason, "the certificate was issued to %s, for %s", chain[0].Subject.CommonName, checks.List(valid, 5)).
		Observes(condition.CertNameMismatch).With(condition.Role, string(host.Etcd)).With(condition.File, cert.Path).
		OnlyRemedy(checks.Remedy{Title: "show the certificate's names", Command: `openssl x509 -in {file} -noout -subject -ext subjectAltName`, Risk: checks.ReadOnly, Where: effect.Node})
	if cert.Path == "/etc/kubernetes/pki/etcd/peer.crt" {
		v.Remedy(reissuePeer(name))
	}
	v.Remedy(checks.Remedy{Title: "replace the peer certificate with one for this member's name and address", Risk: checks.Disruptive})
	return true
}
