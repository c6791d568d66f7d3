package pki

import (
	"cmp"
	"crypto/x509"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
)

// A caCopy is what could be put back into a CA's file.
type caCopy struct {
	certs   []*x509.Certificate
	from    string    // a file or a replica
	usedBy  string    // a replica that relies on it
	signed  int       // how many of the components' certificates it has signed
	expires time.Time // of the CAs that signed them, the last
}

// HasSignedMost reports whether the CAs have signed more than half of the chains that are not empty. Any other CA counts as
// retired, and is put back only if a replica still uses it.
func HasSignedMost(chains [][]*x509.Certificate, cas []*x509.Certificate) bool {
	signed, others := 0, 0
	for _, chain := range chains {
		if IsSignedBy(chain, cas) {
			signed++
		} else if len(chain) > 0 {
			others++
		}
	}
	return signed > others
}

// reliesOn reports whether the CAs have signed most of the components' certificates.
func (n *Node) reliesOn(a *Authority, cas []*x509.Certificate) bool {
	var chains [][]*x509.Certificate
	for _, c := range a.users {
		chains = append(chains, n.chain(c))
	}
	return HasSignedMost(chains, cas)
}

// earlier finds the CA that the file had, in kubeconfigs, copies and replicas. It returns the zero value if it finds only retired CAs.
// So it does if the node has the key of a third CA, which may be the only trace of a rotation.
func (n *Node) earlier(a *Authority, cluster Cluster) (best caCopy) {
	var files []host.File
	for _, c := range Credentials(n.Node) {
		files = append(files, host.File{Path: c.Path, Certs: n.files[c.Path].CA})
	}
	files = append(files, n.copies...)
	for _, replica := range cluster.Replicas {
		files = append(files, host.File{Path: replica.Name, Certs: replica.files[a.Path].Certs})
	}
	for _, f := range files {
		found := n.copyIn(a, f, cluster)
		isInUse := n.reliesOn(a, found.certs) || (found.usedBy != "" && found.signed > 0)
		if isInUse && found.isBetterThan(best) {
			best = found
		}
	}
	if n.hasOtherKey(a) && Signer(best.certs, n.files[KeyOf(a.Path)].Keys) == nil {
		return caCopy{}
	}
	return best
}

// isBetterThan prefers the CA of the replicas, then that of more certificates, then a renewed one, then the fuller bundle.
func (c caCopy) isBetterThan(other caCopy) bool {
	if (c.usedBy == "") != (other.usedBy == "") {
		return c.usedBy != ""
	}
	return cmp.Or(c.signed-other.signed, c.expires.Compare(other.expires), len(c.certs)-len(other.certs)) > 0
}

// copyIn takes the cluster's CAs from a file, which may be a bundle with others that the components must not trust.
func (n *Node) copyIn(a *Authority, f host.File, cluster Cluster) caCopy {
	found := caCopy{from: f.Path}
	bundle := CAsIn(f.Certs)
	isRecorded := n.isRecorded(a, bundle, cluster)
	for _, ca := range bundle {
		hasIssued := n.hasIssued(a, ca)
		isOnReplica, _ := compareWithReplicas(a, []*x509.Certificate{ca}, cluster)
		// The record may be from the middle of a rotation. A CA of another name may be there for other clients.
		next := n.successor(a, ca, bundle)
		isReplaced := next != nil && next.Subject.CommonName == ca.Subject.CommonName
		// A bundle is handed out before its new CA signs anything. The key of a CA that the file still has proves nothing.
		hasKey := KeyID(ca.PublicKey) == n.files[KeyOf(a.Path)].Keys && n.hasOtherKey(a)
		if hasIssued || isOnReplica || hasKey || (isRecorded && !isReplaced) {
			found.certs = append(found.certs, ca)
		}
		if hasIssued && ca.NotAfter.After(found.expires) {
			found.expires = ca.NotAfter
		}
	}
	signed, _ := n.signed(a, found.certs)
	found.signed = len(signed)
	if i := slices.IndexFunc(cluster.Replicas, func(r *Node) bool { return r.reliesOn(a, found.certs) }); i >= 0 {
		found.usedBy = cluster.Replicas[i].Name
	}
	return found
}

// successor returns a newer CA of a bundle that has another key, or nil. It must have signed a component's certificate, or be the
// first, with which kubeadm signs.
func (n *Node) successor(a *Authority, ca *x509.Certificate, bundle []*x509.Certificate) *x509.Certificate {
	for i, other := range bundle {
		isNewer := other.NotBefore.After(ca.NotBefore) && KeyID(other.PublicKey) != KeyID(ca.PublicKey)
		if isNewer && (i == 0 || n.hasIssued(a, other)) {
			return other
		}
	}
	return nil
}

// hasIssued reports whether one CA has signed a component's certificate.
func (n *Node) hasIssued(a *Authority, ca *x509.Certificate) bool {
	signed, _ := n.signed(a, []*x509.Certificate{ca})
	return len(signed) > 0
}
