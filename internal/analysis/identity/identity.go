// Package identity recognises a problem in a later run. An identity consists of the problem's cause and of the thing
// that owns it. It does not depend on the check that noticed the problem, on the viewpoint, on counts or on generated
// names.
//
// These are examples of a cause and its owner:
//
//   - disk-slow, for slow WAL fsyncs or backend commits: the etcd member.
//   - db-near-quota, also for a NOSPACE alarm: the etcd cluster.
//   - config-invalid, for a rejected flag, a missing file or a harmful setting: the program on its node.
//   - process-down, for a stopped kubelet or a node that is not ready: the kubelet on that node.
//   - webhook-failing: the Service of the webhooks.
//   - rbac-denied, for missing default roles and bindings: the default RBAC policy.
//   - pods-unschedulable/resources: the workload.
//
// With several owners, the owner has only the fields that they share. Two problems with the same cause and owner each get a
// detail after a slash, such as the name of the setting.
package identity

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
)

// An Identity is what stays the same about a problem from one run to the next.
type Identity struct {
	// Cause is a condition, such as "disk-slow". Details may follow it after slashes, as in "pods-unschedulable/taint".
	Cause Cause `json:"cause"`
	// Owner is the thing that has the cause. If several have it, only the fields that they share are set.
	Owner condition.Ref `json:"owner"`
}

// Of returns the identity of a problem that consists of one finding.
func Of(f checks.Finding) Identity {
	kind := conditionOf(f)
	owner := ownerOf(f, kind)
	return Identity{Cause: causeOf(f, kind, owner), Owner: owner}
}

// ID returns eight hexadecimal digits of the identity's digest.
func (id Identity) ID() string {
	owner := id.Owner
	fields := []string{
		string(id.Cause), string(owner.Kind), string(owner.Program), owner.Node, owner.Namespace, owner.Name,
	}
	digest := sha256.Sum256([]byte(strings.Join(fields, "\x00")))
	return hex.EncodeToString(digest[:4])
}

// IsID reports whether a text has the form of an ID.
func IsID(s string) bool {
	digits, err := hex.DecodeString(s)
	return err == nil && len(digits) == 4 && s == strings.ToLower(s)
}

// Overlaps reports whether two identities can belong to the same problem at different extents. For example, a cause
// that three etcd members had overlaps with the same cause on one of them.
func (id Identity) Overlaps(other Identity) bool {
	isSameCause := id.Cause.includes(other.Cause) || other.Cause.includes(id.Cause)
	return isSameCause && (contains(id.Owner, other.Owner) || contains(other.Owner, id.Owner))
}

// Covers reports whether other is the same cause, of the same owner or of one in its group.
func (id Identity) Covers(other Identity) bool {
	return id.Cause.includes(other.Cause) && contains(id.Owner, other.Owner)
}

// contains reports whether outer is inner, or a group that includes it.
func contains(outer, inner condition.Ref) bool { return sharedOwner(outer, inner) == outer }

// sharedOwner returns the smallest group that includes two owners.
func sharedOwner(a, b condition.Ref) condition.Ref {
	if a.Kind != b.Kind {
		return wholeCluster
	}
	if a.Program != b.Program {
		a.Program = ""
	}
	if a.Node != b.Node {
		a.Node = ""
	}
	if a.Name != b.Name || a.Namespace != b.Namespace {
		a.Name = ""
	}
	if a.Namespace != b.Namespace {
		a.Namespace = ""
	}
	return a
}
