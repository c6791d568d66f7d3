// Package entity is the one model of what a cluster consists of: its nodes, and the instances and etcd members on them,
// from all viewpoints. A [collectors.Target] is the printed form of an entity, and only this package and [subject] parse it.
package entity

import (
	"cmp"
	"path"
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// An ID is what a target identifies. An empty field is unknown, or stands for all.
type ID struct {
	Kind    Kind
	Program c.Program // that it is, or belongs to
	Node    string    // or the name of the instance where the node is unknown
	Scope   string    // its namespace, its API kind, or what it is part of
	Name    string    // within Scope
}

// A Kind is a sort of entity.
type Kind int

// The kinds.
const (
	Other      Kind = iota
	Process         // an instance, or all instances of a program
	Object          // an API object that a program handles: a workload, a lease, a webhook configuration
	Pod             // its Program is by its name alone, which a workload can share
	Part            // of a node, as seen from within: a service, a device, a file
	EtcdVolume      // a directory of etcd on a node
)

// ControlPlane lists the programs that run as static pods.
var ControlPlane = []c.Program{c.Etcd, c.APIServer, c.Scheduler, c.Controllers, c.CloudController}

// Of returns what a target identifies.
func Of(t collectors.Target) ID {
	id := ID{Program: subject.Programs[t.Component], Node: t.Node, Name: t.Name}
	scope, name, scoped := strings.Cut(t.Name, "/")
	if scoped {
		id.Scope, id.Name = scope, name
	}
	server := subject.Programs[collectors.Component(strings.TrimSuffix(scope, "-peer"))] // etcd has a second certificate for its peers
	switch {
	case scoped && (id.Program != "" || t.Component == collectors.Webhooks):
		id.Kind = Object
	case id.Program != "":
		id.Kind, id.Node = Process, cmp.Or(t.Node, t.Name)
	case t.Component == collectors.Leases && scoped:
		id.Kind, id.Program = Object, cmp.Or(known(name), c.Workload)
	case t.Component == collectors.Pods:
		id.Kind = Pod
		for _, p := range ControlPlane { // the kubelet names a static pod PROGRAM-NODE
			if node, ok := strings.CutPrefix(name, string(p)+"-"); ok {
				id.Program, id.Node = p, cmp.Or(t.Node, node)
			}
		}
	case t.Component == collectors.Certificates && server != "":
		instance, _, _ := strings.Cut(name, "/")
		id.Program, id.Node = server, cmp.Or(t.Node, instance)
	case t.Component == collectors.Host && strings.HasPrefix(scope, "etcd-"):
		id.Kind = EtcdVolume
	case t.Component == collectors.Host:
		id.Kind, id.Program = Part, known(t.Name)
	case t.Component != collectors.Webhooks:
		id.Program = known(t.Name)
	}
	return id
}

func known(name string) c.Program {
	if slices.Contains(ControlPlane, c.Program(name)) {
		return c.Program(name)
	}
	return ""
}

// Segments returns the parts of a target's name, such as a namespace and a pod.
func Segments(t collectors.Target) []string { return strings.Split(t.Name, "/") }

// Base returns the last element of the name: that of the pod, for a pod.
func (id ID) Base() string { return path.Base(id.Name) }

// InStore returns a target of a separate etcd as that etcd alone would name it.
func InStore(t collectors.Target, store string) collectors.Target {
	t.Name = strings.TrimPrefix(t.Name, store+"/")
	return t
}

// CutViewpoint splits the name of a target from a saved report, which may end in "@" and the node that it was seen on.
func CutViewpoint(t collectors.Target) (name, node string) {
	name, node, _ = strings.Cut(t.Name, "@")
	return name, node
}
