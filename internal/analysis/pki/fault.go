package pki

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// A Kind is what is wrong with a credential.
type Kind string

// The kinds, in the order in which they are looked for.
const (
	Missing       Kind = "missing"
	Damaged       Kind = "damaged" // empty, truncated or another kind of file
	KeyMismatch   Kind = "key-mismatch"
	Untrusted     Kind = "untrusted"
	Expired       Kind = "expired"
	NotYetValid   Kind = "not-yet-valid"
	WrongUsage    Kind = "wrong-usage"
	WrongIdentity Kind = "wrong-identity"
	LacksName     Kind = "lacks-name"
)

// A Fault is a reason why a credential does not work.
type Fault struct {
	Credential
	Kind Kind
	// Detail is a clause that begins with the file's path.
	Detail string
	// IsDormant says that no component fails because of it, as with admin.conf.
	IsDormant bool
}

// Faults returns those that the node shows by itself.
func (n *Node) Faults() []Fault { return n.faults(n.authorities(Cluster{}), Cluster{}) }

func (n *Node) faults(cas []*Authority, cluster Cluster) (faults []Fault) {
	all := n.InUse()
	for i := 0; i < len(all); i++ {
		c := all[i]
		f, found := n.fault(c, authorityOf(cas, c), cluster)
		if !found {
			continue
		}
		faults = append(faults, f)
		// A new kubelet.conf refers to the certificate that the kubelet rotates, even if the present one embeds its own.
		isListed := slices.ContainsFunc(all, func(c Credential) bool { return c.Name == Kubelet })
		if _, isKnown := n.files[KubeletPEM(n.Node)]; c.Name == KubeletConf && isKnown && !isListed {
			all = append(all, n.credential(Kubelet))
		}
	}
	return faults
}

func authorityOf(cas []*Authority, c Credential) *Authority {
	return cas[slices.IndexFunc(cas, func(a *Authority) bool { return a.Path == c.CAPath })]
}

// clockSlack is how far the clocks of two nodes may differ before a new certificate counts as not yet valid.
const clockSlack = time.Minute

func (n *Node) fault(c Credential, ca *Authority, cluster Cluster) (Fault, bool) {
	is := func(kind Kind, file, format string, args ...any) (Fault, bool) {
		return Fault{c, kind, file + " " + fmt.Sprintf(format, args...), c.Reader == ""}, true
	}
	file, key, chain := n.files[c.Path], n.files[c.KeyPath], n.chain(c)
	switch {
	case file.Missing:
		return is(Missing, c.Path, "does not exist")
	case key.Missing:
		return is(Missing, c.KeyPath, "does not exist")
	case file.Empty:
		return is(Damaged, c.Path, "is empty")
	case c.Form == Kubeconfig && file.Lacks == "cluster":
		return is(Damaged, c.Path, "is not a complete kubeconfig")
	case c.Form == Kubeconfig && n.distrustsServer(c, ca):
		return is(Untrusted, c.Path, "does not have the cluster's CA, %s", c.CAPath)
	case c.Name == KubeletConf && file.ClientFile == KubeletPEM(n.Node):
		return Fault{}, false
	case len(chain) == 0:
		return is(Damaged, c.Path, "has no usable certificate")
	case key.Empty, key.Keys == host.NoKeys:
		return is(Damaged, c.KeyPath, "has no usable private key")
	case key.Keys != "" && !strings.Contains(key.Keys, KeyID(chain[0].PublicKey)):
		return is(KeyMismatch, c.KeyPath, "has a private key that does not match the certificate")
	case ca.Certs != nil && !IsSignedBy(chain, ca.Certs) && n.HasAPIServer(): // during a rotation, the API server trusts more CAs than a worker has
		return is(Untrusted, c.Path, "is not signed by the cluster's CA, %s", c.CAPath)
	case n.now.After(chain[0].NotAfter):
		return is(Expired, c.Path, "expired on %s", chain[0].NotAfter.UTC().Format(time.DateOnly))
	case chain[0].NotBefore.Sub(n.now) > clockSlack:
		return is(NotYetValid, c.Path, "is not valid before %s", chain[0].NotBefore.UTC().Format("2006-01-02 15:04 MST"))
	}
	if usage := n.lackingUsage(c, chain[0]); usage != "" {
		return is(WrongUsage, c.Path, "lacks the extended key usage %s", usage)
	}
	if n.hasWrongIdentity(c, chain[0], cluster) {
		name, groups := n.kubeadmSubject(c)
		return is(WrongIdentity, c.Path, "is a certificate for %s, not for %s", identity(chain[0].Subject.CommonName, chain[0].Subject.Organization), identity(name, groups))
	}
	needed, advertised := n.neededNames(c, chain[0], cluster)
	for i, names := range [][]string{needed, advertised} {
		if lacking := lackedBy(chain[0], names); len(lacking) > 0 {
			f, _ := is(LacksName, c.Path, "has no SAN for %s", phrase.Or(lacking))
			f.IsDormant = i > 0
			return f, true
		}
	}
	return Fault{}, false
}

func identity(name string, groups []string) string {
	if len(groups) == 0 {
		return fmt.Sprintf("%q", name)
	}
	return fmt.Sprintf("%q in the group %q", name, strings.Join(groups, ","))
}

// distrustsServer reports whether a kubeconfig lacks the CA of the server that it leads to. An unknown server may have another CA.
func (n *Node) distrustsServer(c Credential, ca *Authority) bool {
	file := n.files[c.Path]
	if ca.Certs == nil || n.embedsCA(c, ca) {
		return false
	}
	return n.isOwnServer(file.Server) || slices.Contains(n.servers(ca), file.Server) || len(CAsIn(file.CA)) == 0
}

// embedsCA reports whether a kubeconfig trusts the cluster's CA, or the root above it.
func (n *Node) embedsCA(c Credential, ca *Authority) bool {
	embedded := CAsIn(n.files[c.Path].CA)
	return slices.ContainsFunc(ca.Certs, func(x *x509.Certificate) bool {
		return Signer(embedded, KeyID(x.PublicKey)) != nil || IsSignedBy([]*x509.Certificate{x}, embedded)
	})
}

func (n *Node) lackingUsage(c Credential, cert *x509.Certificate) string {
	if len(cert.ExtKeyUsage) == 0 || slices.Contains(cert.ExtKeyUsage, x509.ExtKeyUsageAny) {
		return ""
	}
	lacks := func(u x509.ExtKeyUsage) bool {
		return slices.Contains(c.Usages, u) && !slices.Contains(cert.ExtKeyUsage, u)
	}
	onlyServes := c.Name == EtcdServer || (c.Name == EtcdPeer && n.Flag(host.Etcd, "peer-client-cert-file", "") != "")
	switch {
	case lacks(x509.ExtKeyUsageServerAuth):
		return "serverAuth"
	case lacks(x509.ExtKeyUsageClientAuth) && !onlyServes:
		return "clientAuth"
	}
	return ""
}

// hasWrongIdentity reports whether a certificate's subject is not kubeadm's, and is known not to work. A subject of the
// operator's own may have its RBAC bindings, so it counts only once a request was refused for it.
func (n *Node) hasWrongIdentity(c Credential, cert *x509.Certificate, cluster Cluster) bool {
	name, groups := cert.Subject.CommonName, cert.Subject.Organization
	wanted, _ := n.kubeadmSubject(c)
	_, isNameProven := n.kubeletName()
	hasGroups := !slices.ContainsFunc(c.Groups, func(g string) bool { return !slices.Contains(groups, g) })
	switch allowed := n.Flag(host.APIServer, "requestheader-allowed-names", ""); {
	case name == wanted && hasGroups:
		return false
	case c.Name == FrontProxyClient:
		return slices.Contains(strings.Split(allowed, ","), wanted) && !slices.Contains(strings.Split(allowed, ","), name)
	case c.Form == Pair && c.Name != KubeletClient: // servers are verified by their SANs, and kubeadm's etcd has no users
		return false
	case slices.Contains(groups, masters), slices.Contains(groups, clusterAdmins), c.Reader == host.Kubelet && !isNameProven:
		return false
	}
	isOfAnother := name != wanted && (strings.HasPrefix(name, nodePrefix) ||
		slices.ContainsFunc(Credentials(n.Node), func(other Credential) bool { return other.CommonName == name && name != "" }))
	messages := cluster.Errors
	if tail, _ := n.tails.Of(c.Reader); tail.Last.After(n.Modified(c.Path)) {
		messages = slices.Concat(messages, tail.Lines)
	}
	if isOfAnother || c.Reader == "" { // an admin.conf may be restricted on purpose
		return isOfAnother
	}
	return slices.ContainsFunc(messages, func(text string) bool {
		text = strings.ReplaceAll(text, `\`, "")
		return strings.Contains(text, `User "`+name+`" cannot`) || strings.Contains(text, "Forbidden (user="+name+",")
	})
}

// kubeadmSubject returns the subject that kubeadm gives a credential on this node.
func (n *Node) kubeadmSubject(c Credential) (commonName string, groups []string) {
	name, _ := n.kubeletName()
	switch {
	case c.Reader == host.Kubelet:
		return nodePrefix + name, c.Groups
	case c.Name == KubeletClient && n.Minor() < 37:
		// Patch releases from 1.33 bind the user instead, but only the group works on every cluster before 1.37.
		return c.CommonName, []string{clusterAdmins}
	}
	return cmp.Or(c.CommonName, n.Flag(host.Etcd, "name", name)), c.Groups
}
