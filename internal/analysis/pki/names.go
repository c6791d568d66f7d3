package pki

import (
	"cmp"
	"crypto/x509"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// SANs returns the DNS names and IP addresses of a certificate.
func SANs(cert *x509.Certificate) []string { return slices.Concat(cert.DNSNames, addressesOf(cert)) }

func addressesOf(cert *x509.Certificate) (addresses []string) {
	for _, ip := range cert.IPAddresses {
		addresses = append(addresses, ip.String())
	}
	return addresses
}

// IsSAN reports whether kubeadm would accept a name among its certSANs.
func IsSAN(name string) bool {
	if ip := net.ParseIP(name); ip != nil {
		return true
	}
	return len(validation.IsDNS1123Subdomain(strings.TrimPrefix(name, "*."))) == 0
}

// usable drops repeated and invalid names.
func usable(names []string) (out []string) {
	for _, name := range names {
		if name = strings.ToLower(name); IsSAN(name) && !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}

func lackedBy(cert *x509.Certificate, names []string) []string {
	return slices.DeleteFunc(usable(names), func(name string) bool { return cert.VerifyHostname(name) == nil })
}

// neededNames returns the names by which clients are known to reach a server, and those that it only advertises.
// If a flag or a kubeconfig was changed after the certificate, that may be the fault, so its name is left out.
func (n *Node) neededNames(c Credential, cert *x509.Certificate, cluster Cluster) (needed, advertised []string) {
	isAfterManifest := func(r host.Role) bool {
		m, _ := n.Manifest(r)
		return n.isNewer(c.Path, m.Modified)
	}
	switch {
	case c.Name == APIServer && n.Flag(host.APIServer, "tls-sni-cert-key", "") == "":
		for _, client := range n.InUse() {
			server := n.files[client.Path].Server
			if n.isOwnServer(server) && (hostOf(server) == n.Advertised() || n.isNewer(c.Path, n.Modified(client.Path))) {
				needed = append(needed, hostOf(server))
			}
		}
		if isAfterManifest(host.APIServer) {
			needed = append(needed, n.serviceIP())
		}
		if lost := n.LostEndpoint(); slices.Contains(n.sharedNames(cluster), lost) {
			needed = append(needed, lost)
		}
		needed = slices.Concat(needed, cluster.Wanted, n.rejectedNames(cert, cluster))
	case c.Name == EtcdServer:
		for _, name := range n.localHosts(host.APIServer, "etcd-servers") {
			if name == "127.0.0.1" || isAfterManifest(host.APIServer) {
				needed = append(needed, name)
			}
		}
		if isAfterManifest(host.Etcd) {
			advertised = n.localHosts(host.Etcd, "advertise-client-urls")
		}
	case c.Name == EtcdPeer:
		needed = n.localHosts(host.Etcd, "initial-advertise-peer-urls")
	}
	return needed, advertised
}

// LostEndpoint returns the address of the cluster that the node's kubeconfigs had before its serving certificate was replaced
// with one that lacks it, or "". That is usually a load balancer's address.
func (n *Node) LostEndpoint() string {
	c := n.credential(APIServer)
	chain := n.chain(c)
	for _, client := range []Credential{n.credential(KubeletConf), n.credential(Admin)} {
		name := hostOf(n.files[client.Path].Server)
		switch {
		case name == "", len(chain) == 0, n.IsLocal(name), !n.uses(client):
		case chain[0].VerifyHostname(name) == nil: // the endpoint may have moved, and admin.conf be out of date
			return ""
		case n.isNewer(c.Path, n.Modified(client.Path)):
			return name
		}
	}
	return ""
}

// Go's crypto/x509 lists the certificate's IP addresses or its DNS names, whichever the client has used.
var (
	validForOthers = lazyregexp.New(`certificate is valid for (.+?), not ([\w.:-]*\w)`)
	validForNoIP   = lazyregexp.New(`cannot validate certificate for (\S+) because it doesn't contain any IP SANs`)
)

// rejectedNames returns the names for which clients have rejected this very certificate. The address of another node is left
// out: that node may serve a copy of the certificate.
func (n *Node) rejectedNames(cert *x509.Certificate, cluster Cluster) (names []string) {
	own := []string{strings.Join(cert.DNSNames, ", "), strings.Join(addressesOf(cert), ", ")}
	for _, text := range cluster.Errors {
		if m := validForOthers().FindStringSubmatch(text); m != nil && slices.Contains(own, m[1]) {
			names = append(names, m[2])
		}
		if m := validForNoIP().FindStringSubmatch(text); m != nil && len(cert.IPAddresses) == 0 {
			names = append(names, m[1])
		}
	}
	others := hostsIn(n.Flag(host.Etcd, "initial-cluster", ""))
	for _, replica := range cluster.Replicas {
		others = append(others, replica.Name, replica.Advertised())
	}
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(others, name) && !n.IsLocal(name) })
}

// namesToIssue returns the names that kubeadm would give a server's certificate, and every other that it is known by.
// Source: GetAPIServerAltNames and getAltNames in Kubernetes' cmd/kubeadm/app/util/pkiutil.
func (n *Node) namesToIssue(f Fault, ca *Authority, cluster Cluster) (names []string) {
	c := f.Credential
	name, _ := n.kubeletName()
	etcd, loopback := cluster.Config.Etcd.Local, []string{n.Flag(host.Etcd, "name", name), "localhost", "127.0.0.1", "::1"}
	switch c.Name {
	case APIServer:
		names = []string{name, "kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc." + n.domain(cluster), n.serviceIP(), n.Advertised()}
		for _, server := range append(n.servers(ca), cluster.Config.ControlPlaneEndpoint) {
			names = append(names, hostOf(server))
		}
		names = slices.Concat(names, cluster.Config.APIServer.CertSANs, n.lostNames(f, cluster), n.sharedNames(cluster))
	case EtcdServer:
		names = slices.Concat(loopback, hostsIn(n.Flag(host.Etcd, "advertise-client-urls", "")), n.localHosts(host.APIServer, "etcd-servers"), etcd.ServerCertSANs)
	case EtcdPeer:
		names = slices.Concat(loopback, hostsIn(n.Flag(host.Etcd, "initial-advertise-peer-urls", "")), etcd.PeerCertSANs)
	default:
		return nil
	}
	if chain := n.chain(c); len(chain) > 0 {
		needed, _ := n.neededNames(c, chain[0], cluster)
		names = append(names, needed...)
		// Peers identify a member by its address, so a certificate from another node must not pass on its names.
		if commonName, _ := n.kubeadmSubject(c); chain[0].Subject.CommonName == commonName || (c.Name == APIServer && IsSignedBy(chain, ca.Certs)) {
			names = append(names, SANs(chain[0])...)
		}
	}
	return usable(names)
}

// lostNames returns the names that the API server's certificate had before a fault. The last healthy run is the last resort,
// because names may have been added or removed since.
func (n *Node) lostNames(f Fault, cluster Cluster) []string {
	if f.Kind == LacksName {
		return n.recordedNames(cluster)
	}
	// A running API server keeps its last usable certificate.
	for _, chain := range append(slices.Clone(cluster.Served), n.chain(f.Credential)) {
		if n.isOwnServingChain(chain) {
			return SANs(chain[0])
		}
	}
	return n.recordedNames(cluster)
}

func (n *Node) isOwnServingChain(chain []*x509.Certificate) bool {
	return n.IsOfAPIServer(chain) && chain[0].VerifyHostname(n.Advertised()) == nil
}

// sharedNames returns the names in the replicas' serving certificates, except their own.
func (n *Node) sharedNames(cluster Cluster) (names []string) {
	for _, replica := range cluster.Replicas {
		if chain := replica.chain(replica.credential(APIServer)); len(chain) > 0 {
			names = append(names, SANs(chain[0])...)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return slices.ContainsFunc(cluster.Replicas, func(r *Node) bool { return name == strings.ToLower(r.Name) || name == r.Advertised() })
	})
}

const (
	namesAspect = "serving certificate"
	namePrefix  = "the SAN "
)

// Parts returns what the record of a healthy run keeps of the node: the names in the API server's certificate.
func (n *Node) Parts() []healthy.Part {
	c := n.credential(APIServer)
	chain := n.chain(c)
	if !n.IsComplete || !n.uses(c) || len(chain) == 0 {
		return nil
	}
	part := healthy.Part{Kind: string(host.APIServer), Name: n.Name, Aspect: namesAspect, Values: map[string]string{}, Changed: n.Modified(c.Path)}
	for _, name := range usable(SANs(chain[0])) {
		part.Values[namePrefix+name] = "listed"
	}
	return []healthy.Part{part}
}

func (n *Node) recordedNames(cluster Cluster) (names []string) {
	if cluster.Healthy == nil {
		return nil
	}
	if part := cluster.Healthy.Setup.Find(string(host.APIServer), n.Name, namesAspect); part != nil {
		for _, key := range slices.Sorted(maps.Keys(part.Values)) {
			names = append(names, strings.TrimPrefix(key, namePrefix))
		}
	}
	return names
}

// IsOfAPIServer reports whether the node's CA has issued a chain to one of the cluster's API servers.
func (n *Node) IsOfAPIServer(chain []*x509.Certificate) bool {
	c := n.credential(APIServer)
	return IsSignedBy(chain, CAsIn(n.files[c.CAPath].Certs)) && chain[0].Subject.CommonName == c.CommonName
}

// ServiceSubnet returns the primary range of cluster IPs, or "".
func (n *Node) ServiceSubnet() string {
	primary, _, _ := strings.Cut(n.Flag(host.APIServer, "service-cluster-ip-range", ""), ",")
	return primary
}

// serviceIP returns the address of the kubernetes Service, or "".
func (n *Node) serviceIP() string {
	subnet, err := netip.ParsePrefix(n.ServiceSubnet())
	if err != nil {
		return ""
	}
	return subnet.Masked().Addr().Next().String()
}

func (n *Node) domain(cluster Cluster) string {
	var ofKubelet string
	for _, c := range n.named.Configs {
		ofKubelet = cmp.Or(ofKubelet, c.Settings["clusterDomain"])
	}
	return cmp.Or(cluster.Config.Networking.DNSDomain, ofKubelet, "cluster.local")
}

// isOwnServer reports whether a host:port is this node's API server.
func (n *Node) isOwnServer(server string) bool {
	name, port, err := net.SplitHostPort(server)
	return err == nil && n.HasAPIServer() && port == n.Port() && n.IsLocal(name)
}

// servers returns the host:port of each kubeconfig that trusts the cluster's CA.
func (n *Node) servers(ca *Authority) (servers []string) {
	for _, c := range Credentials(n.Node) {
		if server := n.files[c.Path].Server; server != "" && n.embedsCA(c, ca) {
			servers = append(servers, server)
		}
	}
	if !n.IsComplete && n.named.Endpoint != "" {
		servers = append(servers, n.named.Endpoint)
	}
	return servers
}

func (n *Node) localHosts(r host.Role, flag string) []string {
	return slices.DeleteFunc(hostsIn(n.Flag(r, flag, "")), func(name string) bool { return !n.IsLocal(name) })
}

// hostsIn returns the hosts of comma-separated https URLs, each of which may follow a member's name and "=".
func hostsIn(urls string) (hosts []string) {
	for item := range strings.SplitSeq(urls, ",") {
		if u, err := url.Parse(item[strings.Index(item, "=")+1:]); err == nil && u.Scheme == "https" {
			hosts = append(hosts, u.Hostname())
		}
	}
	return hosts
}

func hostOf(server string) string { return (&url.URL{Host: server}).Hostname() }
