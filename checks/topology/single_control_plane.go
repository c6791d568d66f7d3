package topology

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

//go:embed single_control_plane.md
var singleControlPlaneDoc string

// SingleControlPlane tells whether one node is all there is.
var SingleControlPlane = &checks.Check{
	ID:        "ha-single-control-plane",
	Component: collectors.Topology,
	Title:     "the control plane is on more than one node",
	Doc:       singleControlPlaneDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.NodeSummary},
	Remedies: []checks.Remedy{
		{
			Title:   "list the control-plane nodes",
			Command: "kubectl get nodes -l node-role.kubernetes.io/control-plane",
			Risk:    checks.ReadOnly,
		},
	},
	Run: singleControlPlane,
}

func singleControlPlane(p *checks.Pass) {
	n, ok := own(p, target("nodes"))
	if !ok {
		return
	}
	s, effect := checks.OK, ""
	switch len(n.ControlPlane) {
	case 1:
		s, effect = checks.Info, "the node is a single point of failure"
	case 2:
		s, effect = checks.Info, "a two-member etcd tolerates no failure"
	}
	p.Judge(target("nodes"), s, "%s", checks.Count(len(n.ControlPlane), "control-plane node")).
		WithEffect("%s", effect).Record(cluster.NodeSummary, checks.Measurement{
		Field: "control plane", Value: checks.CountOf(len(n.ControlPlane)).As("%s", checks.List(n.ControlPlane, 5)),
		Limit: checks.CountOf(3), Floor: true, Source: "Kubernetes documentation, options for highly available topology",
	})
}
