package session

import (
	"crypto/x509"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/remediate"
)

// checkStoredCluster refuses an etcd that holds another cluster than that of --cluster-id. The kubeconfig or the node has
// been compared with the ID by now. But a clone has the same CA, and without a kubeconfig the endpoints may lead anywhere.
func (s *Session) checkStoredCluster(r *remediate.Recipe, snap *collectors.Snapshot) error {
	if s.Cluster.IsZero() || r.Kube || r == &remediate.MemberReplace { // cure-invariants compares etcd with the node
		return nil
	}
	tenants, _ := etcd.Tenants.One(snap) // remediate.Identify decides about an etcd that shows no cluster
	if len(tenants) == 0 || slices.ContainsFunc(tenants, func(t etcd.Tenant) bool { return identityOf(t).Is(s.Cluster) }) {
		return nil
	}
	stored := identityOf(tenants[0])
	access, _ := etcd.HowReached.One(snap)
	selected, _ := etcd.Selected.One(snap)
	hasOtherUID := stored.HasUID() && s.Cluster.HasUID()
	isOnlyNamed := access.Origin == etcd.Named && selected.IsNone
	// Another CA alone proves nothing, since the ID may have that of an access proxy.
	if stored.IsZero() || (!hasOtherUID && !isOnlyNamed) {
		return nil
	}
	return &remediate.Refusal{
		Err:  fmt.Errorf("the command is for cluster %s, but this etcd holds cluster %s, so nothing was changed", s.Cluster.ID(), stored.ID()),
		Hint: "select that cluster with --context, or its etcd with --etcd-endpoints",
	}
}

func identityOf(t etcd.Tenant) clusterid.Identity {
	parsed, _ := x509.ParseCertificates(t.CA) // the source has parsed them
	var cas []collectors.Cert
	for _, ca := range parsed {
		cas = append(cas, certificates.Of(ca))
	}
	return clusterid.New(t.UID, cas...)
}
