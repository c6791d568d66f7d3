package topology

import (
	_ "embed"
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/topology"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed open_control_plane.md
var openControlPlaneDoc string

// OpenControlPlane tells whether ordinary pods may run beside the control plane.
var OpenControlPlane = &checks.Check{
	ID:        "ha-control-plane-untainted",
	Component: collectors.Topology,
	Title:     "control-plane nodes are tainted against workloads",
	Doc:       openControlPlaneDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{cluster.NodeSummary, topology.Lodgers},
	Remedies:  []checks.Remedy{listPods, taintNode},
	Run:       openControlPlane,
}

var (
	listPods  = checks.Remedy{Title: "list the pods on the node", Command: "kubectl get pods -A --field-selector spec.nodeName={obj}", Risk: checks.ReadOnly}
	taintNode = checks.Remedy{
		Title: "taint the node; running pods stay", If: "worker nodes have capacity", Risk: checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal},
	}
)

func openControlPlane(p *checks.Pass) {
	n, ok := own(p, target("taints"))
	if !ok {
		return
	}
	if len(n.ControlPlane) == n.Count {
		p.Nothing(target("taints"), "there are no worker nodes")
		return
	}
	g, gap := checks.One(p, topology.Lodgers)
	for _, name := range n.ControlPlane {
		t := collectors.Target{Component: collectors.Topology, Name: "node/" + name, Node: name}
		taint := taintNode
		taint.Action = &edit.Object{Resource: "node", Name: name, Changes: []edit.Change{
			{Op: edit.Append, Name: "spec.taints", Value: "{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}"},
		}}
		switch {
		case !slices.Contains(n.Open, name):
			p.OK(t, "tainted against workload pods")
		case gap != nil:
			p.Unknown(t, gap)
		case g.On[name] > 0:
			p.Info(t, "not tainted against workload pods, and %s here", runs(g.On[name])).WithEffect("workloads compete with etcd for CPU and disk").
				Saw(topology.Lodgers, "example", g.Example, "", "").OnlyRemedy(listPods, taint)
		default:
			p.Info(t, "not tainted against workload pods").Note(checks.NoteDetail, "no workload pod runs here now").OnlyRemedy(listPods, taint)
		}
	}
}

func runs(n int) string {
	if n == 1 {
		return "1 of them runs"
	}
	return strconv.Itoa(n) + " of them run"
}
