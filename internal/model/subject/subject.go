// Package subject derives the subject of a finding from its target. It is the part of the entity model that needs no
// facts, so that package checks can import it.
package subject

import (
	"cmp"
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

// Programs maps a component to the program whose instances are its targets.
var Programs = map[collectors.Component]c.Program{
	collectors.Etcd: c.Etcd, collectors.APIServer: c.APIServer, collectors.Scheduler: c.Scheduler,
	collectors.Controllers: c.Controllers, collectors.Nodes: c.Kubelet,
}

// Of returns the subject of a finding whose check names none. It is zero if the target does not give the subject's kind.
func Of(t collectors.Target, observed c.Entity) c.Ref {
	node := cmp.Or(t.Node, observed.Node, t.Of)
	switch t.Component {
	case collectors.Etcd, collectors.APIServer, collectors.Scheduler, collectors.Controllers:
		return instance(t, observed)
	case collectors.Nodes:
		if node == "" && strings.Contains(t.Name, "/") {
			return c.Ref{}
		}
		return Node(cmp.Or(node, t.Name))
	case collectors.Pods:
		if t.Name != "" && t.Name == t.Node {
			return c.Ref{Kind: c.RefPod, Node: node}
		}
		return namespaced(t, c.Ref{Kind: c.RefPod, Program: observed.Program, Node: node})
	case collectors.Leases:
		return namespaced(t, c.Ref{Kind: c.RefLease, Program: observed.Program})
	case collectors.Host, collectors.Topology, collectors.Cluster:
		switch program := cmp.Or(namedProgram(t), observed.Program); {
		case program != "" && program != c.Workload:
			return Process(program, node)
		case t.Component == collectors.Host:
			return c.Ref{Kind: c.RefHost, Node: node}
		case t.Node != "":
			return Node(t.Node)
		}
		return c.Ref{Kind: c.RefCluster}
	}
	return c.Ref{}
}

// Process refers to the instance of a program on a node, or to all instances if node is empty.
func Process(program c.Program, node string) c.Ref {
	return c.Ref{Kind: c.RefProcess, Program: program, Node: node}
}

// Node refers to a Node.
func Node(name string) c.Ref { return c.Ref{Kind: c.RefNode, Name: name, Node: name} }

func instance(t collectors.Target, observed c.Entity) c.Ref {
	ref := Process(Programs[t.Component], t.Node)
	if observed.Program == ref.Program {
		ref.Node = cmp.Or(ref.Node, observed.Node)
	}
	// The controller manager's targets include the cluster-scoped objects that it reconciles.
	mayBeObject := t.Component == collectors.Controllers && t.Name != "" && t.Node == "" && t.Addr == ""
	if mayBeObject || strings.Contains(t.Name, "/") {
		return c.Ref{}
	}
	if ref.Node == "" {
		ref.Name = t.Name
	}
	return ref
}

// namespaced completes ref from a target that is NAMESPACE/NAME, or the whole component.
func namespaced(t collectors.Target, ref c.Ref) c.Ref {
	if t.Name != "" && strings.Count(t.Name, "/") != 1 {
		return c.Ref{}
	}
	ref.Namespace, ref.Name, _ = strings.Cut(t.Name, "/")
	return ref
}

var nodePrograms = []c.Program{c.Etcd, c.APIServer, c.Scheduler, c.Controllers, c.CloudController, c.Kubelet, c.Runtime, c.KubeProxy}

// namedProgram returns the program that a target's name begins with, where ktriage and not a user chose that name.
func namedProgram(t collectors.Target) c.Program {
	first, _, _ := strings.Cut(t.Name, "/")
	chosenByUser := t.Component == collectors.Cluster || t.Name == t.Node
	if program := c.Program(first); !chosenByUser && (slices.Contains(nodePrograms, program) || program.Embeds()) {
		return program
	}
	return ""
}
