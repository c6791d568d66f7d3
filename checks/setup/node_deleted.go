package setup

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
)

// mostDeletedNodes bounds the advice: an autoscaler deletes nodes all day.
const mostDeletedNodes = 5

// registerAgain works because a kubelet creates its Node object once after each start.
// Source: kubernetes, pkg/kubelet/kubelet_node_status.go, registerWithAPIServer.
func registerAgain(node string) []checks.Remedy {
	cordon := edit.Change{Op: edit.Set, Name: "spec.unschedulable", Value: "true"}
	return []checks.Remedy{
		{
			Title:   "restart the kubelet, so that it registers the node again; the node may get a new pod CIDR, and then needs a drain and a reboot",
			Command: "{restart kubelet}",
			Risk:    checks.Disruptive, Where: effect.Node, Effect: effect.StartPods,
			Unless: "the node is being removed from the cluster",
		},
		{
			Title:  "cordon the node at once; the new Node object lacks the labels and taints that were added after the first registration",
			Action: &edit.Object{Resource: "node", Name: node, Changes: []edit.Change{cordon}},
			Risk:   checks.Disruptive, Then: true, Cost: effect.Cost{Confined: true, Undo: effect.Journal},
		},
		{
			Title: "add those labels and taints again, such as node-role.kubernetes.io/control-plane, and then uncordon the node",
			Risk:  checks.Disruptive, Then: true, Cost: effect.Harmless,
		},
	}
}

// deletedNodes reports the Node objects that were deleted since the last healthy run, and returns how many it reported.
// That is a fault if the machine still runs. Otherwise it is advice, which can explain the errors of that node's kubelet.
func deletedNodes(p *checks.Pass, h healthy.History) (reported int) {
	held, _ := checks.One(p, leases.Leases) // without them, nothing shows that the machine runs
	left, gap := checks.One(p, cluster.NodeSummary)
	for _, c := range h.Changes {
		if c.Kind != "Node" || c.Action != healthy.Deleted {
			continue
		}
		i := slices.IndexFunc(held.Leases, func(l leases.Lease) bool { return l.Core() && l.Fresh(held.At) && l.Host() == c.Name })
		if i < 0 && reported >= mostDeletedNodes {
			continue
		}
		reported++
		t := collectors.Target{Component: collectors.Nodes, Name: c.Name, Node: c.Name}
		v := p.Info(t, "was deleted from the API %s", c.When()).SaidOf(condition.Ref{Kind: "Node", Name: c.Name, Node: c.Name}).
			Saw(healthy.Since, "Node "+c.Name, "deleted", "", "").
			Observes(condition.NodeDeleted).On(condition.Kubelet, c.Name).OnlyRemedy(registerAgain(c.Name)...)
		if i < 0 {
			v.Flag(condition.InGrace)
			continue
		}
		v.Status = checks.Warning
		v.Note(checks.NoteReason, "the machine still runs, and renews the Lease of %s", held.Leases[i].Name)
		if gap == nil && left.Count == 0 {
			v.WithEffect("the cluster has no node left").Flag(condition.ClusterWide)
		}
	}
	return reported
}
