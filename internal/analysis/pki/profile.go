package pki

import (
	"crypto/ecdsa"
	"crypto/mldsa"
	"crypto/rsa"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
)

// An Algorithm is a kind of key, named like kubeadm's encryptionAlgorithm: RSA-3072, ECDSA-P256, ML-DSA-65.
type Algorithm string

// AlgorithmOf returns "" for a kind of key that kubeadm does not create.
func AlgorithmOf(public any) Algorithm {
	switch key := public.(type) {
	case *rsa.PublicKey:
		return Algorithm(fmt.Sprint("RSA-", key.N.BitLen()))
	case *ecdsa.PublicKey:
		return Algorithm(fmt.Sprint("ECDSA-P", key.Params().BitSize))
	case *mldsa.PublicKey:
		return Algorithm(key.Parameters().String())
	}
	return ""
}

// KeyUsage returns that of a new certificate. As in kubeadm 1.38, only an RSA key may encipher keys.
func KeyUsage(public any) x509.KeyUsage {
	if _, isRSA := public.(*rsa.PublicKey); isRSA {
		return x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment
	}
	return x509.KeyUsageDigitalSignature
}

// A Profile is what a new certificate keeps of the operator's choices, besides its names. Each field may be zero.
type Profile struct {
	Algorithm Algorithm `json:"algorithm,omitempty"`
	// Days is the validity period.
	Days int `json:"days,omitempty"`
}

// DefaultDays is kubeadm's default validity period.
const DefaultDays = 365

const (
	day = 24 * time.Hour
	// shortestExpired is the least validity period, in days, that an expired certificate passes on. A shorter one is more likely
	// the reason for the outage than a policy (heuristic).
	shortestExpired = 28
)

// profileFor takes the profile from the certificate that is replaced, unless that is itself the fault. Otherwise it takes that of the
// certificate that the component still serves, or the usual one among the node's certificates. A record may be out of date.
func (n *Node) profileFor(f Fault, ca *Authority, cluster Cluster) Profile {
	if chain := n.chain(f.Credential); IsSignedBy(chain, ca.Certs) {
		own := profileOf(chain[0], n.Modified(f.Path), ca)
		if n.hasOnlyLostKey(f, ca) || (f.Kind == Expired && own.Days >= shortestExpired) {
			return own
		}
	}
	if served := n.servedBy(f.Credential, ca, cluster); served != nil && f.isLost() {
		return profileOf(served, time.Time{}, ca)
	}
	return n.usualProfile(f.Credential, ca)
}

// isLost reports whether the fault is in a credential's files, and not in what it was issued for.
func (f Fault) isLost() bool { return f.Kind == Missing || f.Kind == Damaged || f.Kind == KeyMismatch }

// hasOnlyLostKey reports whether the certificate of a faulty credential is intact.
func (n *Node) hasOnlyLostKey(f Fault, ca *Authority) bool {
	chain := n.chain(f.Credential)
	if !f.isLost() || !IsSignedBy(chain, ca.Certs) {
		return false
	}
	commonName, _ := n.kubeadmSubject(f.Credential)
	return f.Kind != KeyMismatch || chain[0].Subject.CommonName == commonName // otherwise another certificate was copied over it
}

// servedBy returns the certificate that a running server has presented, or nil. The API server keeps its last usable one.
func (n *Node) servedBy(c Credential, ca *Authority, cluster Cluster) *x509.Certificate {
	if c.Name != APIServer {
		return nil
	}
	for _, chain := range cluster.Served {
		if IsSignedBy(chain, ca.Certs) && n.isOwnServingChain(chain) {
			return chain[0]
		}
	}
	return nil
}

// usualProfile returns the most frequent profile among the other valid certificates of a CA.
func (n *Node) usualProfile(replaced Credential, ca *Authority) (usual Profile) {
	count := map[Profile]int{}
	for _, c := range n.issuedUnder(ca) {
		chain := n.chain(c)
		isFromKubeadm := c.Reader != host.Kubelet // the controller manager signs the kubelet's
		if c.Name == replaced.Name || !isFromKubeadm || !IsSignedBy(chain, ca.Certs) || n.now.After(chain[0].NotAfter) {
			continue
		}
		p := profileOf(chain[0], n.Modified(c.Path), ca)
		count[p]++
		if count[p] > count[usual] {
			usual = p
		}
	}
	return usual
}

// profileOf takes the time at which a certificate was written, or zero. ktriage and older versions of kubeadm let a certificate
// begin with its CA, so its dates give only the longest period that can be meant, and its file the shortest.
func profileOf(cert *x509.Certificate, written time.Time, ca *Authority) Profile {
	daysFrom := func(start time.Time) int { return max(0, int(cert.NotAfter.Sub(start).Round(day)/day)) }
	p := Profile{Algorithm: AlgorithmOf(cert.PublicKey), Days: daysFrom(cert.NotBefore)}
	beginsWithCA := slices.ContainsFunc(ca.Certs, func(c *x509.Certificate) bool { return c.NotBefore.Equal(cert.NotBefore) })
	if beginsWithCA {
		shortest := 0
		if !written.IsZero() {
			shortest = daysFrom(written)
		}
		p.Days = min(p.Days, max(shortest, DefaultDays))
	}
	return p
}
