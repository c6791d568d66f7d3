package remediate

import (
	"crypto/x509"
	"errors"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/model/safety"
)

// identityFacts lists what shows which Kubernetes cluster an etcd belongs to.
func identityFacts() []collectors.Any {
	return []collectors.Any{etcd.Tenants, etcd.Selected, cluster.UID}
}

const identityAccess = "select this etcd's cluster with --context, or run ktriage as root on one of its control-plane " +
	"nodes; select a separate etcd with --etcd-store; to use etcd alone, pass --kubeconfig /dev/null"

// Identify refuses an etcd that is not shown to belong to the cluster that the kubeconfig selects. It needs no API
// server, because etcd holds the UID and the CA of its cluster. The snapshot needs the facts of [Recipe.StateFacts].
func Identify(s *collectors.Snapshot) error {
	members, _ := etcd.Members.One(s) // ReadState reports its gap, which includes an etcd that is seen to be another's
	access, _ := etcd.HowReached.One(s)
	selected, _ := etcd.Selected.One(s) // without it, nothing matches
	tenants, gap := etcd.Tenants.One(s)
	_, isStored := selectedTenant(s)
	isOwnNode := access.Origin == etcd.FromNode && access.OwnNode
	if members.Match == etcd.SameStore || selected.IsNone || isStored || isOwnNode {
		return nil
	}
	unknown := &safety.Unknown{
		Subject: "the cluster of this etcd", Cost: safety.Data, Worst: "the recipe could change another cluster",
		Cause: errors.New("it holds neither the UID nor the CA of the kubeconfig's cluster"),
	}
	switch {
	case gap != nil:
		unknown.Cause = gap
	case access.Origin != etcd.Named && !slices.ContainsFunc(tenants, func(t etcd.Tenant) bool { return t.UID != "" }):
		return nil // the cluster's own pods name it, and it holds no other cluster: it is an etcd for Events, or is encrypted
	}
	return &Refusal{unknown, identityAccess}
}

// selectedTenant finds the kubeconfig's cluster among those that etcd holds.
func selectedTenant(s *collectors.Snapshot) (etcd.Tenant, bool) {
	tenants, _ := etcd.Tenants.One(s)
	uid, _ := cluster.UID.One(s)
	selected, _ := etcd.Selected.One(s)
	trusted, _ := x509.ParseCertificates(selected.CA) // the source has parsed them
	for _, t := range tenants {
		own, _ := x509.ParseCertificates(t.CA)
		isSelected := kube.SameCA(trusted, own)
		if uid != "" && t.UID != "" { // cloned clusters may share a CA
			isSelected = uid == t.UID
		}
		if isSelected {
			return t, true
		}
	}
	return etcd.Tenant{}, false
}

// clusterUID returns the UID of the Kubernetes cluster that etcd belongs to, or "". The word of most members comes
// first, because the API server may serve a member that has started empty.
func clusterUID(s *collectors.Snapshot) string {
	tenant, isSelected := selectedTenant(s)
	if tenants, _ := etcd.Tenants.One(s); len(tenants) > 0 && (!isSelected || tenant.Members < tenants[0].Members) {
		tenant = tenants[0]
	}
	if tenant.UID != "" {
		return tenant.UID
	}
	uid, _ := cluster.UID.One(s)
	return uid
}

// otherCluster says how the present cluster differs from the plan's, or returns "". etcd's cluster ID is not enough. It is a
// hash of the first members' URLs, so clusters that were built alike have the same one.
func (s State) otherCluster(now State) string {
	switch {
	case s.ClusterID != now.ClusterID:
		return "this is another cluster: the plan is for " + s.ClusterID + ", here is " + now.ClusterID
	case s.UID == "" || s.UID == now.UID:
		return ""
	case now.UID == "":
		return "this may be another cluster: the plan is for " + s.UID + ", and neither etcd nor the API server shows that UID"
	}
	return "this is another cluster: the plan is for " + s.UID + ", here is " + now.UID
}
