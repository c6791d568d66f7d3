package run

import (
	"crypto/x509"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/live/kubeapi"
)

// Membership says whether this machine is a node of the selected cluster.
type Membership int

// The memberships.
const (
	Unproven Membership = iota // a CA certificate cannot be read
	Member
	Foreign
)

// LocalNode compares the CA that a kubeconfig trusts with the cluster CA of the
// node whose file system is at root. It sends no request, so it works during an
// outage. The name is the one in the kubelet's certificate, if that is readable.
func LocalNode(root string, config *rest.Config) (m Membership, name string) {
	trusted := kubeapi.TrustedCAs(config)
	for _, p := range distro.All {
		if p.Node.CA == "" {
			continue
		}
		own, err := cert.CertsFromFile(filepath.Join(root, distro.Path(p.Node.Home, p.Node.CA)))
		if err != nil {
			continue
		}
		kubelet := filepath.Join(root, distro.Path(p.Node.Home, p.Node.KubeletCert))
		if kube.SameCA(trusted, own) || isSignedBy(trusted, kubelet) { // the node's CA file may be the fault
			return Member, kubeletName(kubelet)
		}
		if !isLocal(config.Host) { // else the kubeconfig may predate a new CA
			m = Foreign
		}
	}
	return m, ""
}

// localAPIServer is LocalNode for a machine without the files of a known distribution. It is a control-plane node if it has an
// API server, whose flags name the certificates to compare.
func (k *Kubeconfig) localAPIServer(c machine.Config) (m Membership, name string) {
	flags, found := machine.APIServerFlags(c)
	if !found {
		return Foreign, ""
	}
	config, err := k.ToRESTConfig()
	if err != nil {
		return Unproven, ""
	}
	trusted := kubeapi.TrustedCAs(config)
	clientCAs, _ := cert.CertsFromFile(filepath.Join(c.Root, flags["client-ca-file"])) // without one, nothing matches
	serving, _ := cert.CertsFromFile(filepath.Join(c.Root, flags["tls-cert-file"]))
	switch compared := len(trusted) > 0 && len(clientCAs)+len(serving) > 0; {
	case kube.SameCA(trusted, clientCAs), isSignedBy(trusted, filepath.Join(c.Root, flags["tls-cert-file"])):
		return Member, kubeletName(filepath.Join(c.Root, distro.Kubeadm.Node.KubeletCert))
	case !compared && isLocal(config.Host):
		return Unproven, ""
	}
	return Foreign, ""
}

// isSignedBy reports whether one of some CAs has signed the certificate in a file.
func isSignedBy(cas []*x509.Certificate, file string) bool {
	chain, err := cert.CertsFromFile(file)
	return err == nil && slices.ContainsFunc(cas, func(ca *x509.Certificate) bool { return chain[0].CheckSignatureFrom(ca) == nil })
}

// trustedCAs returns none if the kubeconfig cannot be read again.
func (k *Kubeconfig) trustedCAs() []*x509.Certificate {
	if !k.Rereadable() {
		return nil
	}
	config, err := k.ToRESTConfig()
	if err != nil {
		return nil
	}
	return kubeapi.TrustedCAs(config)
}

func kubeletName(file string) string {
	if certs, err := cert.CertsFromFile(file); err == nil {
		return strings.TrimPrefix(certs[0].Subject.CommonName, "system:node:")
	}
	host, _ := os.Hostname() // the kubelet's default; a wrong name matches no pod
	return strings.ToLower(host)
}

// isLocal reports whether a server URL names an address of this machine.
func isLocal(server string) bool {
	u, err := url.Parse(server)
	if err != nil {
		return false
	}
	addrs, _ := net.InterfaceAddrs() // none on failure
	return u.Hostname() == "localhost" || slices.ContainsFunc(addrs, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.Equal(net.ParseIP(u.Hostname()))
	})
}
