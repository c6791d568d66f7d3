package pki

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

// An Authority is one of the node's CAs.
type Authority struct {
	Path string
	// Certs are the CA's right certificates. They are nil if it is not known which those are.
	Certs []*x509.Certificate
	// IsChanged says that the file is lost, or is not the CA that has issued the node's certificates.
	IsChanged bool
	// CertFrom and KeyFrom say where the earlier certificate and key are, if they are to be put back.
	CertFrom, KeyFrom string
	// UsedBy names a replica that still uses the CA that is put back, if there is one.
	UsedBy string
	// Rotation is set if the file has a new CA that too few certificates, or none of the replicas, have followed.
	Rotation *Rotation
	// Obstacle says why it must not issue certificates.
	Obstacle string

	users []Credential // of components
}

// IsSignedBy reports whether a chain leads to one of the CAs. Dates and usages are no part of that.
func IsSignedBy(chain, cas []*x509.Certificate) bool {
	for i, c := range chain {
		signs := func(ca *x509.Certificate) bool {
			return bytes.Equal(c.RawIssuer, ca.RawSubject) && c.CheckSignatureFrom(ca) == nil
		}
		if slices.ContainsFunc(cas, signs) {
			return true
		}
		if i+1 == len(chain) || !signs(chain[i+1]) {
			break
		}
	}
	return false
}

// CAsIn returns the certificates of a file, or nil if none of them can sign.
func CAsIn(text string) []*x509.Certificate {
	if certs := parse(text); slices.ContainsFunc(certs, func(c *x509.Certificate) bool { return c.IsCA }) {
		return certs
	}
	return nil
}

// Signer returns the CA that has a key, or nil.
func Signer(cas []*x509.Certificate, keyID string) *x509.Certificate {
	if i := slices.IndexFunc(cas, func(c *x509.Certificate) bool { return c.IsCA && KeyID(c.PublicKey) == keyID }); i >= 0 {
		return cas[i]
	}
	return nil
}

// authority decides whether a CA file is the cluster's, and whether it can issue.
func (n *Node) authority(file string, cluster Cluster) *Authority {
	a := &Authority{Path: file, Certs: CAsIn(n.files[file].Certs)}
	for _, c := range n.InUse() {
		if c.CAPath == file && c.Reader != "" {
			a.users = append(a.users, c)
		}
	}
	if _, isKnown := n.files[file]; !isKnown {
		a.Obstacle = file + " could not be read"
		return a
	}
	isChanged := n.isChanged(a, cluster)
	if isChanged {
		a.Rotation = n.rotation(a, cluster)
	}
	if isChanged && a.Rotation == nil {
		earlier := n.earlier(a, cluster)
		if earlier.certs != nil || !n.isUntouched(a, cluster) {
			a.IsChanged = true
			a.Certs, a.CertFrom, a.UsedBy = earlier.certs, earlier.from, earlier.usedBy
		}
	}
	switch agrees, differs := compareWithReplicas(a, a.Certs, cluster); {
	case a.awaitsChoice():
		a.Obstacle = file + " is being rotated, and other nodes or pods may still rely on the earlier CA"
	case a.Certs == nil:
		a.Obstacle = file + " is not the CA that issued this node's certificates, and no copy of that CA was found"
	case !a.IsChanged && !agrees && differs != "" && !n.isRecorded(a, a.Certs, cluster):
		a.Obstacle = file + " is not the CA that " + differs + " has"
	default:
		n.findKey(a)
	}
	return a
}

// awaitsChoice reports whether only the operator can finish or abandon a rotation.
func (a *Authority) awaitsChoice() bool { return a.Rotation != nil && !a.Rotation.CanFinish }

// signed splits the components' certificates into those that the CAs have signed, and the others.
func (n *Node) signed(a *Authority, cas []*x509.Certificate) (signed, others []Credential) {
	for _, c := range a.users {
		if chain := n.chain(c); IsSignedBy(chain, cas) {
			signed = append(signed, c)
		} else if len(chain) > 0 {
			others = append(others, c)
		}
	}
	return signed, others
}

// isChanged tells a replaced CA from a replaced leaf certificate. kubeadm writes a CA before the certificates that it signs,
// so a certificate that was there before the CA speaks against the CA. The last healthy run has no say, because the CA may have
// been renewed or rotated since.
func (n *Node) isChanged(a *Authority, cluster Cluster) bool {
	signed, others := n.signed(a, a.Certs)
	agrees, differs := compareWithReplicas(a, a.Certs, cluster)
	wasThereBefore := func(c Credential) bool { return n.isNewer(a.Path, n.Modified(c.Path)) }
	wasIssuedBefore := func(c Credential) bool {
		return wasThereBefore(c) && n.chain(c)[0].NotBefore.Before(a.Certs[0].NotBefore)
	}
	switch {
	case a.Certs == nil:
		return true
	case len(others) == 0, agrees:
		return false
	case differs != "":
		return true
	case n.isNewFrontProxyCA(a, others[0]):
		return false
	case len(signed) == 0:
		return len(others) > 1 || wasThereBefore(others[0]) || n.hasOtherKey(a)
	}
	return len(others) > len(signed) && slices.ContainsFunc(others, wasIssuedBefore) && !slices.ContainsFunc(signed, wasThereBefore)
}

// isNewFrontProxyCA reports whether the front-proxy CA and its key were created after the only certificate that depends on them.
// Issuing that certificate finishes the rotation.
func (n *Node) isNewFrontProxyCA(a *Authority, c Credential) bool {
	signer := Signer(a.Certs, n.files[KeyOf(a.Path)].Keys)
	return c.Name == FrontProxyClient && signer != nil && signer.NotBefore.After(n.chain(c)[0].NotBefore)
}

// hasOtherKey reports whether the CA's key file has a key that belongs to none of its certificates.
func (n *Node) hasOtherKey(a *Authority) bool {
	key := n.files[KeyOf(a.Path)].Keys
	return isKey(key) && Signer(a.Certs, key) == nil
}

// isUntouched reports whether the CA is that of the last healthy run, and was not written after the certificates that it rejects.
func (n *Node) isUntouched(a *Authority, cluster Cluster) bool {
	_, others := n.signed(a, a.Certs)
	isLater := slices.ContainsFunc(others, func(c Credential) bool { return n.isNewer(a.Path, n.Modified(c.Path)) })
	return n.isRecorded(a, a.Certs, cluster) && !isLater && !n.hasOtherKey(a)
}

// isRecorded reports whether the CA's file had exactly these certificates in the last healthy run.
func (n *Node) isRecorded(a *Authority, cas []*x509.Certificate, cluster Cluster) bool {
	return slices.ContainsFunc(a.users, func(c Credential) bool {
		was := cluster.recorded(c.caFlag.role, n.Name, "the CA in --"+c.caFlag.flag)
		return strings.Contains(was, "sha256 "+Fingerprint(cas)[:8])
	})
}

// compareWithReplicas reports whether a replica trusts one of these CAs, and names one that does not.
func compareWithReplicas(a *Authority, cas []*x509.Certificate, cluster Cluster) (agrees bool, differs string) {
	for _, replica := range cluster.Replicas {
		theirs := CAsIn(replica.files[a.Path].Certs)
		if !replica.reliesOn(a, theirs) { // its file was replaced too
			continue
		}
		isShared := slices.ContainsFunc(cas, func(c *x509.Certificate) bool { return Signer(theirs, KeyID(c.PublicKey)) != nil })
		if isShared {
			agrees = true
		} else if theirs != nil {
			differs = replica.Name
		}
	}
	return agrees, differs
}

// findKey sets the obstacle of a CA whose key cannot be used, or finds a copy of a key that a component needs.
func (n *Node) findKey(a *Authority) {
	file := KeyOf(a.Path)
	key, isKnown := n.files[file]
	signer := Signer(a.Certs, key.Keys)
	if !n.IsComplete && !key.Missing && key.Keys == "" { // the capture does not say, and kubeadm checks it
		signer, isKnown = a.Certs[0], true
	}
	// The key of an external CA is absent on purpose.
	if mayPutBack := isKnown && (n.isNamed(file) || (a.IsChanged && !key.Missing)); signer == nil && mayPutBack {
		isCurrentKey := func(f host.File) bool {
			ca := Signer(a.Certs, f.Keys)
			return ca != nil && n.successor(a, ca, a.Certs) == nil
		}
		if i := slices.IndexFunc(n.copies, isCurrentKey); i >= 0 {
			signer, a.KeyFrom = Signer(a.Certs, n.copies[i].Keys), n.copies[i].Path
		}
	}
	byAny, _ := n.signed(a, a.Certs)
	switch {
	case signer == nil && a.IsChanged && n.isNamed(file): // the controller manager exits on a certificate without its key
		a.Obstacle = fmt.Sprintf("%s is not the CA that issued this node's certificates, and no copy of that CA's key was found", a.Path)
		a.Certs, a.CertFrom = nil, ""
	case !isKnown:
		a.Obstacle = file + " could not be read"
	case signer == nil && key.Missing:
		a.Obstacle = "this node does not have the CA's key, " + file
	case signer == nil:
		a.Obstacle = file + " is not the key of " + a.Path
	case n.now.After(signer.NotAfter), n.now.Before(signer.NotBefore):
		a.Obstacle = a.Path + " is not valid at this node's time"
	default:
		if bySigner, _ := n.signed(a, []*x509.Certificate{signer}); len(bySigner) == 0 && len(byAny) > 0 {
			a.Obstacle = "the node's certificates are from another CA in " + a.Path + " than the one whose key it has"
		}
	}
}

// DoubtsCA reports whether a CA's certificate or key may have to be put back, so that a search for copies is worthwhile.
func (n *Node) DoubtsCA() bool {
	for _, a := range n.authorities(Cluster{}) {
		_, others := n.signed(a, CAsIn(n.files[a.Path].Certs))
		if a.IsChanged || len(others) > 0 || (a.Obstacle != "" && n.isNamed(KeyOf(a.Path))) {
			return true
		}
	}
	return false
}

// authorities returns the CAs of the credentials in use.
func (n *Node) authorities(cluster Cluster) (all []*Authority) {
	for _, c := range n.InUse() {
		if !slices.ContainsFunc(all, func(a *Authority) bool { return a.Path == c.CAPath }) {
			all = append(all, n.authority(c.CAPath, cluster))
		}
	}
	return all
}

// RelevantCopies keeps the CA certificates that have signed a credential of the node, and the keys of those.
func (n *Node) RelevantCopies(found []host.File) []host.File {
	var cas []*x509.Certificate
	hasSigned := func(text string) bool {
		certs := CAsIn(text)
		return slices.ContainsFunc(n.InUse(), func(c Credential) bool { return IsSignedBy(n.chain(c), certs) })
	}
	for _, f := range slices.Concat(n.named.PKI, found) {
		if text := f.Certs + f.CA; hasSigned(text) {
			cas = append(cas, CAsIn(text)...)
		}
	}
	return slices.DeleteFunc(slices.Clone(found), func(f host.File) bool { return !hasSigned(f.Certs) && Signer(cas, f.Keys) == nil })
}
