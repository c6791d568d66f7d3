package situation

import (
	"net"
	"slices"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/model/distro"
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
	// kubeadm names a member after its node.
	named := distro.Named(string(r.Kind.Distribution)).Etcd.Datastore == distro.EtcdPods
	if m, _ := etcd.Members.One(r.Snapshot); !m.Loose {
		for _, x := range m.Members {
			node := x.Node
			if node == "" && named {
				node = x.Name
			}
			if node == "" {
				node, _, _ = net.SplitHostPort(x.Peer)
			}
			members = append(members, node)
		}
	}
	slices.Sort(controlPlane)
	slices.Sort(members)
	return slices.Compact(controlPlane), slices.Compact(members)
}
