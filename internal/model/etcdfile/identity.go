package etcdfile

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"slices"
)

// An Identity tells which Kubernetes cluster a database belongs to. A field is
// empty if its object is absent or encrypted at rest.
type Identity struct {
	UID         string // of the kube-system Namespace
	UIDRevision int64  // when that was last written
	CA          []byte // PEM, from the ConfigMap kube-system/kube-root-ca.crt
}

// HasCA reports whether the database trusts the first certificate of a PEM file. isComparable is false if either has none.
func (id Identity) HasCA(clusterCA []byte) (has, isComparable bool) {
	own, trusted := publicKeys(clusterCA), publicKeys(id.CA)
	if len(own) == 0 || len(trusted) == 0 {
		return false, false
	}
	return slices.ContainsFunc(trusted, func(key []byte) bool { return bytes.Equal(key, own[0]) }), true
}

// publicKeys identifies the certificates of a bundle across renewals.
func publicKeys(bundle []byte) (keys [][]byte) {
	for block, rest := pem.Decode(bundle); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			keys = append(keys, c.RawSubjectPublicKeyInfo)
		}
	}
	return keys
}

// Identified is a database's summary and identity.
type Identified struct {
	Summary
	Identity
	// Latest has the last few writes, the newest first.
	Latest []Write
	// Recent has the last writes of the keys that were changed or created last. Unlike Latest, which is
	// mostly Leases, they can still be compared with a store that was compacted.
	Recent []Write
	// Bumped says that no key was put since a restore with --bump-revision. Latest then omits the
	// deletions since, which are those of expiring leases.
	Bumped bool
}

// LastWrite is the revision that another store must have reached to hold all of this one's data.
func (db Identified) LastWrite() int64 {
	if db.Bumped && len(db.Latest) > 0 {
		return db.Latest[0].Revision
	}
	return db.Revision
}
