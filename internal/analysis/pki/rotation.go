package pki

import (
	"crypto/x509"
	"net"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
)

// A Rotation is the change to a new CA that has not reached all certificates yet.
type Rotation struct {
	// Done are the files that the new CA has signed, and Pending the components' files that it has not.
	Done, Pending []string
	// CanFinish says that nothing outside the node relies on the earlier CA.
	CanFinish bool
}

// IsRotating reports whether a CA file is in use, and has come after the CA of another chain. Such a file is never replaced with an
// earlier one. keyID identifies the key beside it, which must not be that of another CA.
func IsRotating(cas []*x509.Certificate, keyID string, chains [][]*x509.Certificate) bool {
	if isKey(keyID) && Signer(cas, keyID) == nil {
		return false
	}
	var newer, pending []*x509.Certificate
	for _, chain := range chains {
		if IsSignedBy(chain, cas) {
			newer = append(newer, cas[0], chain[0]) // an intermediate CA may be older than the cluster
		} else if len(chain) > 0 {
			pending = append(pending, chain[0])
		}
	}
	return slices.ContainsFunc(pending, func(old *x509.Certificate) bool {
		return slices.ContainsFunc(newer, func(c *x509.Certificate) bool { return c.NotBefore.After(old.NotBefore) })
	})
}

// isKey reports whether the Keys of a file identify a private key.
func isKey(keyID string) bool { return keyID != "" && keyID != host.NoKeys }

// rotation returns nil unless the CA is being rotated.
func (n *Node) rotation(a *Authority, cluster Cluster) *Rotation {
	var r Rotation
	var chains [][]*x509.Certificate
	for _, c := range n.issuedUnder(a) {
		chain := n.chain(c)
		chains = append(chains, chain)
		if IsSignedBy(chain, a.Certs) {
			r.Done = append(r.Done, c.Path)
		} else if len(chain) > 0 && c.Reader != "" {
			r.Pending = append(r.Pending, c.Path)
		}
	}
	key := n.files[KeyOf(a.Path)].Keys
	if !IsRotating(a.Certs, key, chains) {
		return nil
	}
	// Every kubelet and pod relies on the cluster's CA. Only the members and the API servers rely on etcd's.
	isOfEtcd := a.Path == n.credential(EtcdServer).CAPath
	r.CanFinish = isOfEtcd && isKey(key) && n.isOnlyControlPlaneNode(cluster)
	return &r
}

// issuedUnder returns the credentials in use that belong to a CA's file, including those of people.
func (n *Node) issuedUnder(a *Authority) []Credential {
	return slices.DeleteFunc(n.InUse(), func(c Credential) bool { return c.CAPath != a.Path })
}

// isOnlyControlPlaneNode needs several signs, because the first node's manifest lists no other member even if some have joined.
func (n *Node) isOnlyControlPlaneNode(cluster Cluster) bool {
	listsOthers := len(hostsIn(n.Flag(host.Etcd, "initial-cluster", ""))) > 1
	isEndpoint := n.named.Endpoint == net.JoinHostPort(n.Advertised(), n.Port())
	wasAlone := len(cluster.Healthy.ControlPlane()) == 1
	return wasAlone && cluster.HasNoPeers && len(cluster.Replicas) == 0 && !listsOthers && isEndpoint
}
