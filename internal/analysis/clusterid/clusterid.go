// Package clusterid tells clusters apart, so that a repair acts only on the cluster that it was made for.
//
// Names do not do that: every kubeadm cluster is called kubernetes, and many have a node cp-1. Two other things do.
// The UID of the namespace kube-system is the better one, but only a working API server can tell it. The CA certificate is
// in every kubeconfig and on every node, but an access proxy shows its own for all clusters behind it.
package clusterid

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

// An Identity is what is known of a cluster, as short digests. The zero value is an unknown cluster.
type Identity struct {
	cas []string
	uid string
}

const (
	digestLength = 6
	unknownCA    = "000000"
)

func digest(text string) string { return fmt.Sprintf("%.3x", sha256.Sum256([]byte(text))) }

// New returns the identity of a cluster with a UID, which may be empty, and with CA certificates.
func New(uid string, cas ...collectors.Cert) (id Identity) {
	if uid != "" {
		id.uid = digest(uid)
	}
	for _, ca := range cas { // a capture has neither its key nor its signature
		id = id.With(Identity{cas: []string{digest(fmt.Sprint(ca.Subject, " ", ca.Serial, " ", ca.NotBefore.Unix()))}})
	}
	return id
}

// In returns the identity that the first view of a run shows. A later view adds to it only if it is of the same cluster.
func In(views ...*collectors.Snapshot) (id Identity) {
	for _, s := range views {
		if shown := shownBy(s); id.IsZero() || id.Is(shown) {
			id = id.With(shown)
		}
	}
	return id
}

// shownBy puts the kubeconfig's CA before that of the node.
func shownBy(s *collectors.Snapshot) Identity {
	uid, _ := healthy.ClusterUID.One(s)
	access, _ := cluster.HowReached.One(s)
	cas := slices.Clone(access.CA[:min(1, len(access.CA))]) // the rest may be a root that clusters share
	onDisk, _ := inventory.Files.One(s)
	for _, f := range onDisk.Files {
		dir, name := path.Split(f.Path)
		if len(cas) == 0 && f.Cert.CA && (name == "ca.crt" || name == "server-ca.crt") && !strings.Contains(dir, "etcd") {
			cas = append(cas, f.Cert)
		}
	}
	return New(uid, cas...)
}

// IsZero reports whether nothing is known.
func (id Identity) IsZero() bool { return len(id.cas) == 0 && id.uid == "" }

// HasUID reports whether the UID is known.
func (id Identity) HasUID() bool { return id.uid != "" }

// WithoutUID leaves only the CAs.
func (id Identity) WithoutUID() Identity { return Identity{cas: id.cas} }

// With adds what else is known of the same cluster.
func (id Identity) With(more Identity) Identity {
	sum := Identity{cas: slices.Clone(id.cas), uid: cmp.Or(id.uid, more.uid)}
	for _, ca := range more.cas {
		if !slices.Contains(sum.cas, ca) {
			sum.cas = append(sum.cas, ca)
		}
	}
	return sum
}

// Is reports whether two identities are shown to be one cluster's. The UIDs decide if both are known, and otherwise the CAs.
func (id Identity) Is(other Identity) bool {
	if id.HasUID() && other.HasUID() {
		return id.uid == other.uid
	}
	return slices.ContainsFunc(id.cas, func(ca string) bool { return slices.Contains(other.cas, ca) })
}

// IsComparable reports whether [Identity.Is] has something to compare: two UIDs, or CAs on both sides.
func (id Identity) IsComparable(other Identity) bool {
	return (id.HasUID() && other.HasUID()) || (len(id.cas) > 0 && len(other.cas) > 0)
}

// ID returns the short form that commands carry: the digest of the first CA, and then that of the UID if it is known.
// It is empty for an unknown cluster.
func (id Identity) ID() string {
	if id.IsZero() {
		return ""
	}
	return cmp.Or(cmp.Or(id.cas...), unknownCA) + id.uid
}

// String returns the ID and then the further CAs, separated by commas.
func (id Identity) String() string {
	return strings.Join(append([]string{id.ID()}, id.cas[min(1, len(id.cas)):]...), ",")
}

// Parse reads what [Identity.ID] or [Identity.String] has written.
func Parse(text string) (id Identity, _ error) {
	for item := range strings.SplitSeq(text, ",") {
		hasLength := len(item) == digestLength || len(item) == 2*digestLength
		if !hasLength || strings.Trim(item, "0123456789abcdef") != "" || item == unknownCA {
			return Identity{}, errors.New("want a cluster's ID of 6 or 12 hexadecimal digits, as a report prints it")
		}
		id.uid = cmp.Or(id.uid, item[digestLength:])
		if ca := item[:digestLength]; ca != unknownCA {
			id = id.With(Identity{cas: []string{ca}})
		}
	}
	return id, nil
}
