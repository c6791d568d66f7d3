package run

import (
	"context"
	"crypto/x509"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/internal/live/sshnode"
)

const (
	handshakeTimeout = 3 * time.Second
	maxChain         = 1 << 20 // bytes of PEM
)

// servingCertificate returns the certificate at the kubeconfig's server, if the kubeconfig's CA has issued it to an API server.
func (p *sshPlan) servingCertificate(ctx context.Context, api collectors.Source) *x509.Certificate {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	reply, err := api.Fetch(ctx, collectors.Request{Verb: collectors.Greet, URL: "kube:/"})
	if err != nil {
		return nil
	}
	defer reply.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(reply.Body, maxChain)) // a part of a chain does not verify
	chain, err := certificates.Read(text)
	if err != nil || len(chain) == 0 || !isOfAPIServer(chain, p.trusted(), time.Now()) {
		return nil
	}
	return chain[0]
}

// isOfAPIServer verifies a chain. It accepts a certificate that has expired, since that is a common cause of an outage.
func isOfAPIServer(chain, cas []*x509.Certificate, now time.Time) bool {
	leaf := chain[0]
	opts := x509.VerifyOptions{DNSName: "kubernetes.default.svc", Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: now}
	for _, ca := range cas {
		opts.Roots.AddCert(ca)
	}
	for _, c := range chain[1:] {
		opts.Intermediates.AddCert(c)
	}
	if now.After(leaf.NotAfter) {
		opts.CurrentTime = leaf.NotAfter
	}
	// A kubelet chooses the names in its own serving certificate.
	isOfKubelet := slices.Contains(leaf.Subject.Organization, "system:nodes") || strings.HasPrefix(leaf.Subject.CommonName, "system:node:")
	_, err := leaf.Verify(opts)
	return err == nil && !isOfKubelet
}

// nodesNamedBy returns the SANs that may be nodes. It leaves out the kubeconfig's server, which is often a load balancer.
func nodesNamedBy(leaf *x509.Certificate, server string) (names, addresses []string) {
	for _, name := range leaf.DNSNames {
		if _, err := netip.ParseAddr(name); err != nil && !strings.EqualFold(name, server) && mayBeNode(name) {
			names = append(names, name)
		}
	}
	for i, ip := range leaf.IPAddresses {
		// kubeadm lists the Service IP first, and accepts a Service CIDR as small as /28.
		isOfSmallCIDR := i == 0 && len(leaf.IPAddresses) > 1 && ip[len(ip)-1]%16 == 1
		if address := ip.String(); address != server && mayBeNode(address) && !isOfSmallCIDR {
			addresses = append(addresses, address)
		}
	}
	return names, addresses
}

// mayBeNode reports whether a host of the API server is neither local nor the Service kubernetes. The Service has the first
// address of its CIDR, which on a network of nodes is usually the gateway's.
func mayBeNode(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return isRemoteHost(host) && ip.As16()[15] != 1
	}
	labels := strings.Split(strings.ToLower(host), ".")
	isService := labels[0] == "kubernetes" || labels[0] == "openshift" || slices.Contains(labels, "svc")
	return isRemoteHost(host) && !isService
}

// isRemoteHost reports whether text from the cluster is only the name or address of another machine, without a user or a port.
func isRemoteHost(text string) bool {
	if ip, err := netip.ParseAddr(text); err == nil {
		return ip.IsGlobalUnicast() && sshnode.Valid(text)
	}
	isLocal := slices.Contains(strings.Split(strings.ToLower(text), "."), "localhost")
	return sshnode.Valid(text) && !strings.ContainsAny(text, "@:/[") && !isLocal
}
