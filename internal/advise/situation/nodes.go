package situation

import (
	"cmp"
	"net"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// nodes returns the control-plane nodes and those of the etcd members. A list that may be partial is left out.
func (r Run) nodes() (controlPlane, members []string) {
	pods, _ := cluster.Instances.One(r.Snapshot)
	if !slices.ContainsFunc(pods, func(i cluster.Instance) bool { return i.Loose || i.Node == "" }) {
		for _, i := range pods {
			if i.Role != cluster.RoleEtcd {
				controlPlane = append(controlPlane, i.Node)
			}
		}
	}
	if m, _ := etcd.Members.One(r.Snapshot); !m.Loose {
		for _, x := range m.Members {
			members = append(members, r.nodeOf(x))
		}
	}
	slices.Sort(controlPlane)
	slices.Sort(members)
	return slices.Compact(controlPlane), slices.Compact(members)
}

// podNodes returns the nodes of each control-plane component.
func (r Run) podNodes() map[string][]string {
	pods, _ := cluster.Instances.One(r.Snapshot)
	byRole := map[string][]string{}
	for _, i := range pods {
		byRole[string(i.Role)] = append(byRole[string(i.Role)], i.Node)
	}
	for role, nodes := range byRole {
		slices.Sort(nodes)
		byRole[role] = slices.Compact(nodes)
	}
	return byRole
}

// downMemberNodes returns the nodes of the main etcd's members that are down.
func (r Run) downMemberNodes() (nodes []string) {
	votes, _ := etcd.Votes.One(r.Snapshot)
	if list, _ := etcd.Members.One(r.Snapshot); !list.Loose {
		for _, m := range list.Members {
			if slices.Contains(votes.Down, m.Name) {
				nodes = append(nodes, r.nodeOf(m))
			}
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// nodeOf returns the name or the address of a member's node.
func (r Run) nodeOf(m etcd.Member) string {
	address, _, _ := net.SplitHostPort(m.Peer)
	if distro.Named(string(r.Kind.Distribution)).Etcd.Datastore == distro.EtcdPods { // kubeadm names a member after its node
		return cmp.Or(m.Node, m.Name, address)
	}
	return cmp.Or(m.Node, address)
}

// isWorker takes either a label or the node's own files as a sign of the control plane.
func (r Run) isWorker(node string) bool {
	listed, _ := cluster.NodeSummary.One(r.Snapshot)
	controlPlane, members := r.nodes()
	if node == "" || slices.Contains(slices.Concat(listed.ControlPlane, controlPlane, members), node) {
		return false
	}
	for _, view := range append([]*collectors.Snapshot{r.Snapshot}, r.NodeViews...) {
		if n, away := host.Nodes.One(view); away == nil && n.Name == node {
			return n.IsWorker()
		}
	}
	return len(listed.ControlPlane) > 0 && !listed.EtcdRole
}
