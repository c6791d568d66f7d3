package cluster

import (
	"path"
	"strings"

	"github.com/ktriage/ktriage/collectors"
)

// Component returns the control-plane component that the role runs, or "" if it
// has none of its own.
func (r Role) Component() collectors.Component {
	switch r {
	case RoleEtcd:
		return collectors.Etcd
	case RoleAPIServer:
		return collectors.APIServer
	case RoleScheduler:
		return collectors.Scheduler
	case RoleControllers:
		return collectors.Controllers
	}
	return ""
}

// RoleKubelet is the role of a node's kubelet, which is never an Instance.
const RoleKubelet Role = "kubelet"

// Process returns the identity of a process, which is the same whichever source
// observed it. The name is that of its node, or of its member for etcd.
func Process(r Role, name, node string) collectors.Target {
	t := collectors.Target{Component: r.Component(), Name: name, Node: node}
	switch {
	case t.Component != "":
	case r == RoleKubelet:
		t.Component = collectors.Nodes
	case r == RoleCloudController:
		t.Component, t.Name = collectors.Controllers, path.Join(string(r), name)
	default: // a distribution's service, as the checks of the host name it
		t.Component, t.Name = collectors.Host, string(r)
	}
	return t
}

// ProcessName is the instance's name for [Process].
func (i Instance) ProcessName() string {
	if n := i.Flag("name", ""); i.Role == RoleEtcd && n != "" && !strings.ContainsAny(n, "$(){}") {
		return n
	}
	return i.Name()
}

// Process returns the identity of the instance.
func (i Instance) Process() collectors.Target { return Process(i.Role, i.ProcessName(), i.Node) }
