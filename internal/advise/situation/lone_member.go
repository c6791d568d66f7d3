package situation

import (
	"net"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/model/healthy"
)

// loneMember returns the node of an etcd member that gave no member list, if nothing points to another member.
// The first node of a larger cluster also lists only itself, but its API stays reachable through a load balancer.
func (x Situation) loneMember(e recovery.RunEvidence) (node host.Node, found bool) {
	if e.Members > 1 || e.Quorum != "" || etcd.MarkedStore(x.Finding.Marks) != "" {
		return node, false
	}
	isAPIDown := slices.ContainsFunc(x.Findings, func(f checks.Finding) bool {
		isDown := f.Observation.Kind == condition.ProcessDown && f.Status.Bad() && !f.Observation.Logged
		return isDown && f.Target.Component == collectors.APIServer
	})
	for _, view := range append(slices.Clone(x.NodeViews), x.Snapshot) {
		if record, _ := healthy.Given.One(view); hadSeveralMembers(record) {
			return node, false
		}
		n, gap := host.Nodes.One(view)
		if gap != nil || !n.HasEtcd() {
			continue
		}
		peers, _ := host.Peers.One(view)
		files, _ := host.Named.One(view)
		isOwnEndpoint := files.Endpoint == net.JoinHostPort(n.Advertised(), n.Port())
		namesOthers := len(peers) > 0 || !listsOneMember(n.Flag(host.Etcd, "initial-cluster", ""))
		isSecondNode := found && n.Name != node.Name
		if namesOthers || isSecondNode || (!isOwnEndpoint && !isAPIDown) {
			return node, false
		}
		node, found = n, true
	}
	return node, found
}

// hadSeveralMembers reports whether a healthy run saw more than one etcd. The record may be nil.
func hadSeveralMembers(record *healthy.Record) bool {
	if record == nil {
		return false
	}
	members := map[string]bool{}
	for _, part := range record.Setup.Parts {
		if part.Kind == string(host.Etcd) && part.Name != "" {
			members[part.Name] = true
		}
	}
	return len(members) > 1
}
